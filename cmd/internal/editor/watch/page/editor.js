// The editor: changes to the model, undo, syntax highlighting, and the buttons that add to the model.
"use strict"

// ---- Changes

const undoSteps = [] // earlier texts, the latest last
const redoSteps = []
let gesture = null // the typing or dragging that made the last change

// change makes value the text of the model. Every change goes through it. Changes in a row that are part of the same
// gesture, which is any object, are one undo step.
function change(value, partOf = null) {
  if (value === version.text) return
  if (!partOf || partOf !== gesture) addUndoStep(version.text)
  gesture = partOf
  display(value, !partOf)
}

// addUndoStep makes value the text that Undo brings next.
function addUndoStep(value) {
  undoSteps.push(value)
  gesture = null
  redoSteps.length = 0
}

// travel undoes or redoes a change. It moves a step from one list to the other.
function travel(from, to) {
  if (!from.length) return
  to.push(version.text)
  gesture = null
  display(from.pop(), true)
}

// The changes that wait for the engine are the latest, so they are undone first, and leave nothing to redo.
const undo = () => (hasWaiting() ? cancelWaiting() : travel(undoSteps, redoSteps))
const redo = () => hasWaiting() || travel(redoSteps, undoSteps)

// showButtons enables the buttons that have something to do.
function showButtons() {
  $("undo").disabled = !undoSteps.length && !hasWaiting()
  $("redo").disabled = !redoSteps.length || hasWaiting()
  $("save").disabled = !hasUnsaved()
}

// unchanged returns the lengths of the start and of the end that two texts have in common.
function unchanged(old, value) {
  let start = 0, rest = 0
  const most = Math.min(old.length, value.length)
  while (start < most && old[start] === value[start]) start++
  while (start + rest < most && old.at(-1 - rest) === value.at(-1 - rest)) rest++
  return { start, rest }
}

// display puts value into the editor and evaluates it. If it is a step of its own, the cursor goes to its end.
function display(value, isStep) {
  const old = text.value
  const { start, rest } = unchanged(old, value)
  if (old !== value) {
    text.setRangeText(value.slice(start, value.length - rest), start, old.length - rest, isStep ? "end" : "preserve")
  }
  renew()
  keeper.changed()
  showButtons()
  if (isStep) scrollEditorTo(value.slice(0, start).split("\n").length)
}

// load replaces the model with another one, such as an example.
function load(value) {
  cancelWaiting()
  choose("")
  good = null
  if (value === version.text) renew()
  else change(value)
}

// begin shows the first text of the page, which is no change to undo.
function begin(value) {
  display(value, false)
  text.setSelectionRange(0, 0)
  const first = value.split("\n").findIndex(line => line && !line.startsWith("#")) // skips the leading comments
  text.scrollTop = (first - 3) * lineHeight()
}

let typing = null // a run of keys of one kind, with the cursor between them staying where they left it
let announced = null // the run that the next input is part of

text.onbeforeinput = event => {
  const command = { historyUndo: undo, historyRedo: redo }[event.inputType] // from the browser's menu
  if (command) {
    event.preventDefault()
    return command()
  }
  const isKey = /^(insertText|deleteContent)/.test(event.inputType)
  const stayed = text.selectionStart === typing?.cursor && text.selectionEnd === typing.cursor
  const continues = event.inputType === typing?.kind && (isKey && stayed || event.isComposing)
  announced = continues ? typing : { kind: event.inputType, selected: text.selectionEnd - text.selectionStart }
  if ([event.inputType, typing?.kind].every(kind => kind?.startsWith("delete"))) { // Clearing can take many steps.
    announced.before = typing.before
    announced.hasLeft = typing.hasLeft
  }
}
text.oninput = () => {
  typing = announced ?? {}
  announced = null
  typing.cursor = text.selectionEnd
  typing.before ??= version.text
  if (!typing.hasLeft && replacesMost(typing)) {
    typing.hasLeft = true
    keeper.leave(typing.before)
  }
  change(text.value, typing)
}

// replacesMost reports whether a run of keys has removed or overwritten at least half of the text before it. That is how
// a user turns to another model: by pasting over the old one, or by clearing the editor.
function replacesMost({ before, selected = 0 }) {
  const { start, rest } = unchanged(before, text.value)
  const removed = Math.max(selected, before.length - start - rest)
  const shortestModel = 20 // characters; less is a typo that is being corrected
  return text.value !== before && before.length >= shortestModel && removed >= before.length / 2
}

$("undo").onclick = undo
$("redo").onclick = redo
addEventListener("keydown", event => {
  if (!(event.ctrlKey || event.metaKey) || event.altKey) return
  const command = { z: event.shiftKey ? redo : undo, y: event.ctrlKey && redo, s: keeper.save }[event.key.toLowerCase()]
  if (!command) return
  event.preventDefault()
  command()
})

// ---- Changes that wait for the engine

const followers = [] // the tasks that wait for those changes

const hasWaiting = () => additions.length > 0 || [...sliders.values()].some(isWaiting)

// afterWaiting calls task as soon as the text has the moves and additions that the user has asked for. If they are
// canceled, it calls task with `true` before the text is replaced.
function afterWaiting(task) {
  if (hasWaiting()) followers.push(task)
  else task(false)
}

function finishWaiting(isCanceled = false) {
  showButtons()
  if (!hasWaiting()) followers.splice(0).forEach(task => task(isCanceled))
}

function cancelWaiting() {
  cancelMoves()
  additions.length = 0
  finishWaiting(true)
}

// ---- Positions

// offset converts a column, which counts characters from 1, to an index into the line.
const offset = (line, column) => [...line].slice(0, column - 1).join("").length

// ranges converts places in the model `source`, which have lines and columns, to indexes into it.
function ranges(source, places) {
  const lines = source.split("\n")
  const index = (line, column) =>
    lines.slice(0, line - 1).reduce((n, l) => n + l.length + 1, 0) + offset(lines[line - 1] ?? "", column)
  return places.map(p => ({ from: index(p.line, p.column), to: index(p.end_line, p.end_column) }))
}

// apply makes the edits from the answer `about` as one change, unless that answer is out of date.
function apply(edits, about) {
  if (about.version !== version) return
  const list = ranges(about.text, edits).map((range, i) => ({ ...range, text: edits[i].text }))
  list.sort((a, b) => a.from - b.from || a.to - b.to)
  let result = ""
  let end = 0
  for (const e of list) {
    result += about.text.slice(end, e.from) + e.text
    end = e.to
  }
  keepService()
  change(result + about.text.slice(end))
}

// lineButton returns a button that goes to a place from the answer `about`.
function lineButton(place, about) {
  const onclick = () => about.version.text === text.value && goTo(place)
  return make("button", { type: "button", onclick }, "line " + place.line)
}

// goTo selects a place in the editor, and scrolls the editor and the page to it.
function goTo(place) {
  const [{ from, to }] = ranges(text.value, [place])
  text.focus({ preventScroll: true })
  text.setSelectionRange(from, to)
  scrollEditorTo(place.line)
  const line = $("numbers").children[place.line - 1].getBoundingClientRect()
  // On a narrow screen, the headline stays above the editor, and a keyboard may cover the lower half.
  const isNarrow = getComputedStyle(main).flexDirection === "column"
  const top = $("bar").offsetHeight + (isNarrow ? $("top").offsetHeight : 0)
  if (line.top < top || line.bottom > innerHeight * (isNarrow ? 0.5 : 1)) scrollBy(0, line.top - top - 2 * lineHeight())
}

const lineHeight = () => parseFloat(getComputedStyle(text).lineHeight)

// scrollEditorTo scrolls the text within the editor, unless it already shows the line.
function scrollEditorTo(line) {
  const top = (line - 1) * lineHeight() - text.scrollTop
  if (top < 0 || top > text.clientHeight - 2 * lineHeight()) text.scrollTop = (line - 3) * lineHeight()
  scrolled()
}

// ---- Examples and the Add buttons

for (const [i, example] of start.examples.entries()) $("examples").append(make("option", { value: i }, example.name))
$("examples").onchange = event => {
  const example = start.examples[event.target.value]
  event.target.value = ""
  if (example) keeper.loadExample(example)
}

for (const block of start.blocks) {
  $("slo").before(make("button", { type: "button", title: block.about, onclick: () => add(block.name) }, block.name))
}
$("slo").onclick = () => add("SLO")

const additions = [] // the names of the buttons that wait for an answer

// add does what the Add button with a name does, as soon as there is an answer for the current version.
function add(name) {
  additions.push(name)
  addWaiting()
  showButtons()
}

function addWaiting() {
  while (additions.length && answer?.version === version) {
    const name = additions.shift()
    const addition = answer.additions?.[name]
    const refusal = addition ? addition.refusal : "Nothing was added, because of the error below the model."
    if (refusal) {
      notify("add", refusal, { OK: () => notify("add") })
      continue
    }
    notify("add")
    if (addition.edits.length) apply(addition.edits, answer)
    if (addition.select.line) goTo(addition.select)
  }
}

// ---- Highlighting

// tokens matches a comment, a string, a number with its unit, or a name, each in its own group.
const tokens = /(#.*)|("(?:[^"\\]|\\.)*"?)|(\d[\d.]*(?:e-?\d+)?[a-z%]*(?:\/\d*[a-z]+)?)|([\p{L}_][\p{L}\p{N}_-]*)/gu

// tokenClass returns the CSS class for a match of tokens. It is "" for a name that is not a keyword.
function tokenClass([token, comment, string, number]) {
  if (comment) return "comment"
  if (string) return "string"
  if (number) return "number"
  return Object.hasOwn(start.words, token) ? "word" : ""
}

// paint highlights the syntax. It underlines each error and repeats its message at the end of the line.
function paint() {
  const lines = text.value.split("\n")
  const errors = new Map() // the first error on each line
  for (const d of answer?.version.text === text.value ? answer.diagnostics : []) {
    if (d.severity === "error" && d.line && !errors.has(d.line)) errors.set(d.line, d)
  }
  const colors = document.createDocumentFragment()
  const numbers = document.createDocumentFragment()
  lines.forEach((line, i) => {
    const at = errors.get(i + 1)
    let from = -1, to = -1 // the range to underline
    if (at) {
      from = offset(line, at.column)
      to = at.end_line === at.line ? Math.max(offset(line, at.end_column), from + 1) : line.length
    }
    const addSpan = (className, begin, end) => {
      if (begin < end) colors.append(make("span", { className }, line.slice(begin, end)))
    }
    // addToken splits a token into the parts before, inside and after the underlined range.
    const addToken = (className, begin, end) => {
      addSpan(className, begin, Math.min(end, from))
      addSpan(className + " error", Math.max(begin, from), Math.min(end, to))
      addSpan(className, Math.max(begin, to), end)
    }
    let last = 0
    for (const m of line.matchAll(tokens)) {
      addToken("", last, m.index)
      last = m.index + m[0].length
      addToken(tokenClass(m), m.index, last)
    }
    addToken("", last, line.length)
    if (at) colors.append(make("span", { className: "message" }, "  ← " + at.text))
    colors.append("\n")
    numbers.append(make("span", { className: at ? "error" : "" }, String(i + 1)), "\n")
  })
  $("colors").replaceChildren(colors)
  $("numbers").replaceChildren(numbers)
  text.style.height = "auto"
  text.style.height = text.scrollHeight + 2 + "px"
  $("numbers").style.height = text.offsetHeight + "px"
  scrolled()
}

addEventListener("resize", () => ($("numbers").style.height = text.offsetHeight + "px"))

// explain shows the meaning of the keyword at the cursor.
function explain() {
  if (document.activeElement !== text) return
  const from = /[\p{L}\d]*$/u.exec(text.value.slice(0, text.selectionStart)).index
  const [word] = /^[\p{L}\d]*/u.exec(text.value.slice(from))
  if (Object.hasOwn(start.words, word)) $("meaning").replaceChildren(...withCode(start.words[word]))
}

// scrolled scrolls the highlighting and the line numbers to match the editor.
function scrolled() {
  $("colors").scrollTop = $("numbers").scrollTop = text.scrollTop
  $("colors").scrollLeft = text.scrollLeft
}

text.onscroll = scrolled
document.addEventListener("selectionchange", explain)
