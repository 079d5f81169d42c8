// The keeper for `nines watch`, which keeps the editor and the watched file in step.
"use strict"

let file = null // what the server last said about the file: see fileEvent in server.go
let base = null // the version of the file that the edits start from; a save replaces no other
let unedited = "" // the text in the editor that equals base
let used = null // the checksum of the files that the model uses, or null while the server is silent

// Saves and news of the file are handled one after the other, so that the page knows each save before its echo.
let queue = Promise.resolve()
const inTurn = task => (queue = queue.then(task).catch(reportError))

// inConflict reports whether the user has yet to choose between the edits and a file that changed on disk.
const inConflict = () => !file.problem && file.text !== base

const keeper = {
  fileName: () => file?.name.split(/[\\/]/).at(-1) ?? "model.nines",
  isAtRisk: () => file !== null && (text.value !== unedited || file.problem !== ""),
  loadExample: example => load(example.text),
  leave() {}, // The file has one model.
  changed() {}, // The file changes only when the user saves.
  save() {
    const saveText = (saved = text.value) => inTurn(() => file && save(saved))
    saveText() // at once, because the engine may keep a slider waiting for seconds
    if (hasWaiting()) afterWaiting(isCanceled => isCanceled || saveText())
  },
}

// save writes a version of the model to the watched file, or else says why it cannot.
async function save(saved) {
  if (inConflict()) return notify("undecided", 'Not saved: first choose "Load the file" or "Keep my edits".')
  try {
    file = { ...file, ...(await busyWith("Saving…", engine.save(saved, base))), problem: "" }
    settle(saved)
  } catch (error) {
    const reason = error.message.trim().replace(/\.?$/, ".")
    notify("refused", `Not saved: ${reason} Download the model to keep your edits.`, { Download: download })
  }
}

// settle makes the file as last seen the base of the edits. `same` is the text in the editor that equals it.
function settle(same) {
  base = file.text
  unedited = same
  notify("refused")
  showFile()
}

// loadFile replaces the model in the editor with the file.
function loadFile() {
  cancelWaiting()
  if (base === null) begin(file.text)
  else change(file.text)
  settle(text.value)
}

// keepEdits ends a conflict in favor of the editor. Undo then brings the file, even after a save has replaced it.
function keepEdits() {
  if (file.text !== text.value) addUndoStep(file.text)
  settle(file.text)
}

// markedLines returns the nodes for the lines of `now`, with the new ones marked, and the lost ones of `old` struck out.
function markedLines(old, now) {
  const nodes = []
  while (old.length || now.length) {
    const deleted = old.indexOf(now[0]) // the lines to skip until the texts agree again, or -1
    const added = now.indexOf(old[0])
    if (added === 0) {
      old.shift()
      nodes.push(now.shift())
    } else if (old.length && (added < 0 || 0 < deleted && deleted <= added)) {
      nodes.push(make("del", {}, old.shift()))
    } else {
      nodes.push(make("mark", {}, now.shift()))
    }
  }
  return nodes
}

// fileOnDisk returns a collapsed view of the file, with its changes since base.
function fileOnDisk() {
  const view = make("pre", { tabIndex: 0 })
  for (const line of markedLines(base.split("\n"), file.text.split("\n"))) view.append(line, "\n")
  const ontoggle = () => (view.scrollTop = (view.querySelector("mark, del")?.offsetTop ?? 0) - 2 * lineHeight())
  return make("details", { ontoggle }, make("summary", {}, "Show the file on disk"), view)
}

// showFile displays the state of the file.
function showFile() {
  $("file").textContent = file.name
  $("save").hidden = false
  showButtons()
  if (!inConflict()) notify("undecided")
  if (file.problem) {
    const message = file.isGone ? `${file.name} has been deleted or moved. Save the model to create it again.` : file.problem
    notify("changed", message, { ...(file.isGone && { Save: keeper.save }), Download: download })
  } else if (inConflict()) {
    const choices = { "Load the file": loadFile, "Keep my edits": keepEdits, Download: download }
    notify("changed", "The file changed on disk, and you have unsaved edits here.", choices)
    $("changed").append(fileOnDisk())
  } else {
    notify("changed")
  }
}

// follow handles news of the file. It loads a new version, unless that would replace unsaved edits.
function follow(news) {
  notify("stopped")
  if (news.used !== used && file) outdate()
  used = news.used
  inTurn(() => {
    if (news.saves < file?.saves) return // the page has saved since
    file = news
    const isSafe = base === null || !hasWaiting() && (text.value === unedited || text.value === file.text)
    if (inConflict() && isSafe) loadFile()
    else showFile()
  })
}

// stopped says that the server is gone. The page then no longer knows whether its results are current.
function stopped() {
  if (used === null) return
  used = null
  outdate()
  const advice = "To keep your edits, download the model and replace the file with it. If you start `nines watch` again, " +
    "open its new address."
  notify("stopped", "`nines watch` has stopped, so this page cannot save. " + advice, { Download: download })
}

// outdate evaluates the same text again, without waiting for a request that may have read other used files.
function outdate() {
  asking?.abort()
  renew()
}

$("save").onclick = keeper.save
engine.open(follow, stopped)
