// Runs `nines lsp` and lets the editor talk with it.
const { window, workspace } = require('vscode')
const { LanguageClient } = require('vscode-languageclient/node')

let client

exports.activate = async () => {
  const command = workspace.getConfiguration('nines').get('path')
  client = new LanguageClient('nines', { command, args: ['lsp'] }, { documentSelector: [{ language: 'nines' }] })
  try {
    await client.start()
  } catch (err) {
    window.showErrorMessage(`nines: ${command} lsp does not start (${err.message}). Set nines.path to the program.`)
  }
}

exports.deactivate = () => client && client.stop()
