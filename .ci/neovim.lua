-- A session in neovim with its plugin, and with `nines` on the path:
--
--	nvim --headless --clean --cmd 'set runtimepath^=cmd/internal/editor/lsp/editors/vim' -S .ci/neovim.lua

local function finish(problem)
  io.stdout:write(problem and ('neovim: ' .. problem .. '\n') or 'neovim: diagnostics, quick fix, hover, completion, definition, rename, format\n')
  vim.cmd(problem and 'cquit 1' or 'qall!')
end

local function expect(what, found, got)
  if not found then
    error(what .. ': got ' .. vim.inspect(got), 0)
  end
end

local folder = vim.fn.tempname()
vim.fn.mkdir(folder)
local file = folder .. '/shop.nines'
vim.fn.writefile({ 'component disk { fails every 30d repair 1h }', 'service shop { needs  dsik }' }, file)

local function session()
  vim.cmd('edit ' .. file)
  expect('type of file', vim.bo.filetype == 'nines', vim.bo.filetype)
  local function diagnostics() return vim.diagnostic.get(0) end
  vim.wait(10000, function() return #diagnostics() > 0 end, 20)
  local said = diagnostics()[1]
  expect('diagnostics', said and said.lnum == 1 and said.col == 22 and said.message:find('`dsik` is not declared', 1, true), said)

  -- ask gives the answer to a request about a place in a line, from 0.
  local function ask(method, line, column, more)
    vim.api.nvim_win_set_cursor(0, { line + 1, column })
    local params = vim.tbl_extend('force', vim.lsp.util.make_position_params(0, 'utf-16'), more or {})
    for _, answer in pairs(vim.lsp.buf_request_sync(0, 'textDocument/' .. method, params, 10000) or {}) do
      return answer.result
    end
  end

  local offers = ask('codeAction', 1, 23, { range = { start = { line = 1, character = 22 }, ['end'] = { line = 1, character = 26 } }, context = { diagnostics = {} } })
  expect('quick fix', offers and #offers == 1 and offers[1].title == 'Change to `disk`', offers)
  vim.lsp.util.apply_workspace_edit(offers[1].edit, 'utf-16')
  local fixed = vim.api.nvim_buf_get_lines(0, 1, 2, true)[1]
  expect('quick fix', fixed == 'service shop { needs  disk }', fixed)
  vim.wait(10000, function() return #diagnostics() == 0 end, 20)
  expect('diagnostics after the fix', #diagnostics() == 0, diagnostics())
  local hover
  vim.wait(10000, function()
    hover = ask('hover', 1, 9)
    return hover and hover.contents.value:find('99.861 %%') ~= nil
  end, 20)
  expect('hover', hover and hover.contents.value:find('99.861 % available, with 12.1 h of downtime per year', 1, true), hover)

  local words = {}
  for _, item in ipairs(ask('completion', 1, 22)) do
    words[item.label] = item.detail or 'word'
  end
  expect('completion', words.disk == 'component' and words.series == 'word' and not words.repair, words)

  local place = ask('definition', 1, 22)
  expect('definition', place and place.range.start.line == 0 and place.range.start.character == 10, place)

  local function text() return table.concat(vim.api.nvim_buf_get_lines(0, 0, -1, true), '\n') end
  vim.api.nvim_win_set_cursor(0, { 2, 22 })
  vim.lsp.buf.rename('pg')
  vim.wait(10000, function() return text():find('needs  pg') ~= nil end, 20)
  expect('rename', text() == 'component pg { fails every 30d repair 1h }\nservice shop { needs  pg }', text())

  local format = vim.lsp.buf.format or vim.lsp.buf.formatting_sync -- before 0.8
  format()
  expect('format', text():find('needs pg }', 1, true), text())
end

local fine, problem = pcall(session)
finish(not fine and problem or nil)
