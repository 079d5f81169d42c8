-- Starts `nines lsp`, once for all model files.
local config = { name = 'nines', cmd = { 'nines', 'lsp' }, root_dir = vim.fn.getcwd() }
if vim.lsp.start then
  vim.lsp.start(config)
else -- before neovim 0.8
  vim.g.nines_client = vim.g.nines_client or vim.lsp.start_client(config)
  vim.lsp.buf_attach_client(0, vim.g.nines_client)
end
