// The page asks `engine` (engine.js: a server, or the engine itself in this browser) what a model
// says, and shows the answer. `start` (start.js) has what one can begin with. Whatever comes from a
// model becomes text, never HTML.
"use strict"

const $ = id => document.getElementById(id)
const text = $("text"), main = document.querySelector("main")

// make builds an element: make("li", {className: "error"}, "text", child)
function make(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties)
  element.append(...children)
  return element
}

// said gives a text whose `words` of the language stand out.
const said = text => text.split("`").map((part, i) => (i % 2 ? make("code", {}, part) : part))

let answer = null // the last one
let good = null // the last one of a text without mistakes
let goodText = "" // that text
let onDisk = null // the text of the file that is followed, null if there is none
let chosen = "" // the system or service that is shown

// ---- asking

let asking = false, again = false

// ask sends the text as it is now; what is typed meanwhile is asked afterwards.
async function ask() {
  remember()
  paint()
  if (asking) {
    again = true
    return
  }
  asking = true
  again = false
  const asked = text.value
  try {
    const found = await engine.answer(asked).catch(error =>
      ({ diagnostics: [{ severity: "error", text: "no answer: " + error.message, help: "", line: 0 }], targets: [], requirements: [], params: answer?.params ?? [] }))
    if (asked === text.value) show(found)
  } finally { // also where it cannot be shown
    asking = false
    if (again) ask()
  }
}

// ---- showing

function show(found) {
  answer = found
  const mistake = found.diagnostics.find(d => d.severity === "error")
  if (found.targets.length) [good, goodText] = [found, text.value]
  else if (!mistake) good = null // there is nothing to answer for
  const old = good !== null && good !== found
  main.classList.toggle("old", old)
  main.classList.toggle("none", !good)
  $("stale").hidden = !old
  if (old) $("stale").textContent = "This is the answer from before the mistake" + (mistake.line ? " in line " + mistake.line : "") + "."
  paint()
  showProblems()
  showParams()
  if (good) {
    showTarget()
    showGraph(good.graph)
  } else {
    $("headline").textContent = text.value.trim() ? "No answer yet" : "What do you want to run?"
    $("details").textContent = text.value.trim() ? "" : "Start from an example, or add what you have, one by one."
  }
}

function showProblems() {
  const problems = text.value.trim() ? answer.diagnostics.filter(d => d.severity !== "note") : [] // who has not begun has done nothing wrong
  $("problems").replaceChildren(...problems.slice(0, 20).map(d => {
    const item = make("li", { className: d.severity })
    if (d.line) item.append(make("button", { type: "button", onclick: () => goTo(d) }, "line " + d.line), ": ")
    item.append(...said(d.text))
    if (d.help) item.append(make("div", { className: "muted" }, ...said(d.help)))
    if (d.edit) item.append(make("button", { type: "button", className: "fix", onclick: () => mend(d.edit) }, d.edit.text.trim() ? `Change to ${brief(d.edit.text)}` : "Take it out"))
    return item
  }))
}

function showTarget() {
  const target = good.targets.find(t => t.name === chosen) ?? good.targets[0]
  $("pick").hidden = good.targets.length < 2
  $("target").replaceChildren(...good.targets.map(t => make("option", { value: t.name, selected: t === target }, t.title ? `${t.name}: ${t.title}` : t.name)))
  $("headline").textContent = target.headline
  $("details").replaceChildren(...target.details.map(d => make("span", {}, d)))
  document.title = target.headline

  $("promise").onclick = () => promise(target.name)

  const most = Math.max(...target.causes.map(c => c.share))
  $("causes").parentElement.hidden = !target.causes.length
  $("causes").replaceChildren(...target.causes.map(c => {
    const bar = make("i", { ariaHidden: "true" })
    bar.style.width = `${(100 * c.share) / most}%`
    return make("li", { title: (100 * c.share).toFixed(1) + " %" }, make("span", {}, c.name), bar, make("span", {}, c.text))
  }))
  $("changes").parentElement.hidden = !target.changes.length
  $("changes").replaceChildren(...target.changes.map(c => offer(c, goodText, `saves ${c.less}`)))
  planLater(target.name)
  $("requirements").parentElement.hidden = !good.requirements.length
  $("requirements").replaceChildren(...good.requirements.map(r => {
    const [mark, verdict] = { pass: ["✓", "holds"], fail: ["✗", "does not hold"], undecided: ["?", "undecided"] }[r.status]
    return make("li", { className: r.status }, make("b", { ariaHidden: "true" }, mark), make("span", {}, make("code", {}, r.text.replace(/^require /, "")), " ", make("em", {}, `${verdict}: ${r.is}`)))
  }))
}

// offer shows a change to a text, with a button that makes it.
function offer(change, of, worth) {
  const item = make("li", {}, make("span", {}, change.text, make("small", {}, worth)))
  if (change.edits.length) item.append(make("button", { type: "button", ariaLabel: "Apply: " + change.text, onclick: () => apply(change.edits, of) }, "Apply"))
  return item
}

// ---- the way to what is required, or to the next nine

let wanted = null, planning = false, pause = 0

// planLater asks for a plan when the text has been left alone for a moment.
function planLater(target) {
  if (wanted?.text === goodText && wanted.target === target) return
  wanted = { text: goodText, target }
  $("way").inert = true
  clearTimeout(pause)
  pause = setTimeout(plan, 300)
}

async function plan() {
  if (planning) return
  planning = true
  const asked = wanted
  const found = await engine.plan(asked.text, asked.target).catch(() => ({ title: "", steps: [] }))
  planning = false
  if (asked !== wanted) return plan()
  showPlan(found, asked.text)
}

// showPlan lists the steps, each with a bar from the downtime that was left before it to what is left after.
function showPlan(found, of) {
  $("way").hidden = !found.title
  $("way").inert = false
  if (!found.title) return
  $("goal").textContent = found.title
  $("says").textContent = found.says
  $("marks").textContent = "The line is what is allowed." + (found.steps.some(s => s.needed) ? " ● No way around it." : "")
  $("steps").replaceChildren(...found.steps.map((step, i) => {
    const item = offer({ ...step, text: (step.needed ? "● " : "") + step.text }, of, [`saves ${step.less}`, step.price].filter(Boolean).join(" · "))
    const bar = make("i", { ariaHidden: "true" })
    for (const [name, share] of Object.entries({ from: step.leaves, to: i ? found.steps[i - 1].leaves : 1, goal: found.allowed }))
      bar.style.setProperty("--" + name, 100 * share + "%")
    item.firstChild.after(bar)
    return item
  }))
  $("all").hidden = found.steps.length < 2 || !found.edits.length
  $("all").onclick = () => apply(found.edits, of)
}

// showGraph draws the boxes and ways that are laid out already.
function showGraph(graph) {
  $("graph").parentElement.hidden = !graph || graph.nodes.length < 2
  if (!graph) return
  const draw = (tag, attributes, ...children) => {
    const element = document.createElementNS("http://www.w3.org/2000/svg", tag)
    for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value)
    element.append(...children)
    return element
  }
  const all = draw("svg", { viewBox: `-2 -2 ${graph.width + 4} ${graph.height + 4}`, role: "img", "aria-label": "What needs what" })
  all.style.width = graph.width + "px"
  all.style.minWidth = `min(${graph.width}px, ${Math.max(0.6 * graph.width, 300)}px)`
  for (const edge of graph.edges ?? []) {
    let way = `M${edge.points[0].x} ${edge.points[0].y}`
    edge.points.slice(1).forEach((b, i) => {
      const a = edge.points[i], middle = (a.y + b.y) / 2
      way += a.x === b.x || a.y === b.y ? `L${b.x} ${b.y}` : `C${a.x} ${middle} ${b.x} ${middle} ${b.x} ${b.y}`
    })
    const tip = edge.reversed ? edge.points[0] : edge.points.at(-1), back = edge.reversed ? 7 : -7
    all.append(draw("path", { class: edge.relation, d: way }), draw("path", { class: "tip", d: `M${tip.x} ${tip.y}l-3.5 ${back}h7z` }))
  }
  for (const node of graph.nodes) {
    const box = draw("rect", { x: node.x, y: node.y, width: node.width, height: node.height, rx: { system: 14, service: 8 }[node.kind] ?? 2, class: node.kind + (node.single ? " single" : "") })
    box.style.setProperty("--heat", 100 * Math.sqrt(node.share) + "%")
    const middle = node.x + node.width / 2
    all.append(box, draw("text", { x: middle, y: node.y + 19, class: "name" }, node.name), ...node.lines.map((line, i) => draw("text", { x: middle, y: node.y + 35 + 14.2 * i }, line)))
  }
  const place = graph.width > 650 ? main : document.querySelector(".side") // a wide one stands below both
  if ($("needs").parentElement !== place) place.append($("needs"))
  const first = !$("graph").firstChild
  $("graph").replaceChildren(all)
  if (first) $("graph").scrollLeft = ($("graph").scrollWidth - $("graph").clientWidth) / 2
  $("heat").textContent = `The darker, the more of the downtime of ${graph.of} comes from it.` + (graph.nodes.some(n => n.single) ? " A red edge: requests fail as soon as this one does." : "")
}

// ---- the text

const tokens = /(#.*)|("(?:[^"\\]|\\.)*"?)|(\d[\d.]*(?:e-?\d+)?[a-z%]*(?:\/\d*[a-z]+)?)|([\p{L}_][\p{L}\p{N}_-]*)/gu

// paint colours the text, with what is wrong underlined and said at the end of its line.
function paint() {
  const lines = text.value.split("\n")
  const wrong = new Map()
  for (const d of answer?.diagnostics ?? []) if (d.severity === "error" && d.line && !wrong.has(d.line)) wrong.set(d.line, d)
  const colours = document.createDocumentFragment(), numbers = document.createDocumentFragment()
  lines.forEach((line, i) => {
    const at = wrong.get(i + 1)
    let from = -1, to = -1
    if (at) {
      from = offset(line, at.column)
      to = at.end_line === at.line ? Math.max(offset(line, at.end_column), from + 1) : line.length
    }
    const put = (className, start, end) => {
      for (const [a, b, bad] of [[start, Math.min(end, from), false], [Math.max(start, from), Math.min(end, to), true], [Math.max(start, to), end, false]])
        if (a < b) colours.append(make("span", { className: className + (bad ? " error" : "") }, line.slice(a, b)))
    }
    let last = 0
    for (const m of line.matchAll(tokens)) {
      put("", last, m.index)
      last = m.index + m[0].length
      put(m[1] ? "comment" : m[2] ? "string" : m[3] ? "number" : Object.hasOwn(start.words, m[0]) ? "word" : "", m.index, last)
    }
    put("", last, line.length)
    if (at) colours.append(make("span", { className: "said" }, "  ← " + at.text))
    colours.append("\n")
    numbers.append(make("span", { className: at ? "error" : "" }, String(i + 1)), "\n")
  })
  $("colours").replaceChildren(colours)
  $("numbers").replaceChildren(numbers)
  text.style.height = "auto"
  text.style.height = text.scrollHeight + 2 + "px"
  $("numbers").style.height = text.offsetHeight + "px"
  scrolled()
}

// explain tells what the word at the cursor means.
function explain() {
  if (document.activeElement !== text) return
  const at = text.selectionStart, from = /[\p{L}\d]*$/u.exec(text.value.slice(0, at)).index
  const [word] = /^[\p{L}\d]*/u.exec(text.value.slice(from))
  if (Object.hasOwn(start.words, word)) $("meaning").replaceChildren(...said(start.words[word]))
}

function scrolled() {
  $("colours").scrollTop = $("numbers").scrollTop = text.scrollTop
  $("colours").scrollLeft = text.scrollLeft
}

// offset turns a column, in characters from 1, into an index of a line.
const offset = (line, column) => [...line].slice(0, column - 1).join("").length

// index of a place in the whole text.
function index(line, column) {
  const lines = text.value.split("\n")
  return lines.slice(0, line - 1).reduce((n, l) => n + l.length + 1, 0) + offset(lines[line - 1] ?? "", column)
}

function goTo(place) {
  text.focus()
  text.setSelectionRange(index(place.line, place.column), index(place.end_line, place.end_column))
  text.scrollTop = (place.line - 3) * parseFloat(getComputedStyle(text).lineHeight)
}

// mend puts in what is meant.
function mend(edit) {
  replace(index(edit.line, edit.column), index(edit.end_line, edit.end_column), edit.text)
}

// apply makes some edits as one that can be undone, if the text is still that which they are of.
function apply(edits, of) {
  if (text.value !== of) return
  const list = edits.map(e => ({ from: index(e.line, e.column), to: index(e.end_line, e.end_column), text: e.text })).sort((a, b) => a.from - b.from || a.to - b.to)
  let by = "", done = list[0].from
  for (const e of list) {
    by += of.slice(done, e.from) + e.text
    done = e.to
  }
  replace(list[0].from, done, by)
}

function brief(text) {
  const [first, ...more] = text.trim().split("\n")
  return first.length > 40 || more.length ? first.slice(0, 40) + " …" : first
}

function put(value) {
  text.value = value
  ask()
}

// ---- numbers to drag

// steps are round numbers around one that is written in the text, from a tenth of it to ten times.
// Of what is nearly 100 % it is the rest that changes so.
function steps(value) {
  const [, digits, unit] = /^([\d.]+)(.*)$/.exec(value)
  const x = Number(digits), nearlyAll = unit === "%" && x > 50, whole = unit === ""
  if (!(x < 1e15)) return [value] // nobody drags that
  const middle = nearlyAll ? Number((100 - x).toPrecision(12)) : x
  if (whole && Number.isInteger(x) && x <= 1000) return Array.from({ length: Math.max(10, 2 * x) }, (_, i) => String(i + 1))
  const round = [1, 1.2, 1.5, 2, 2.5, 3, 4, 5, 6, 8]
  const all = new Set([middle])
  for (let e = Math.floor(Math.log10(middle || 1)) - 1; e <= Math.log10(middle || 1) + 1; e++)
    for (const r of round) {
      const step = Number((r * 10 ** e).toPrecision(12))
      if (step >= middle / 10.01 && step <= middle * 10.01 && (unit !== "%" || step <= 100)) all.add(step)
    }
  const list = [...all].sort((a, b) => (nearlyAll ? b - a : a - b))
  return list.map(s => (nearlyAll ? Number((100 - s).toPrecision(12)) : s) + unit)
}

let sliders = "" // what they stand for
function showParams() {
  const names = JSON.stringify(answer.params.map(p => [p.name, p.range]))
  if (names === sliders) return // they keep their steps while one is dragged
  sliders = names
  const order = [...answer.params.keys()].sort((a, b) => answer.params[b].share - answer.params[a].share || a - b)
  const list = order.map(i => {
    const p = answer.params[i]
    const all = steps(p.value)
    const shown = make("output", {}, p.value)
    const input = make("input", { type: "range", min: 0, max: all.length - 1, value: all.indexOf(p.value), ariaLabel: p.name, ariaValueText: p.value })
    input.oninput = () => {
      const now = place(i), value = all[input.value]
      if (now.from === now.to) return // it has gone
      shown.textContent = input.ariaValueText = value
      put(text.value.slice(0, now.from) + value + text.value.slice(now.to))
    }
    const [word] = /[a-z]*$/.exec(p.name.replace(/ every$/, ""))
    const meaning = !p.declared && Object.hasOwn(start.words, word) ? start.words[word].replaceAll("`", "") : ""
    return make("label", { title: meaning }, make("span", {}, p.name, make("small", {}, p.range)), input, shown)
  })
  $("params").parentElement.hidden = !list.length
  $("params").replaceChildren(...list.slice(0, 8))
  if (list.length > 8) $("params").append(make("details", {}, make("summary", {}, list.length > 9 ? `${list.length - 8} more numbers` : "1 more number"), ...list.slice(8)))
}

// place finds number i of the text again, which may have changed since the last answer.
function place(i) {
  const p = answer.params[i], from = index(p.line, p.column)
  const [now] = /^(?:[\d.]+[a-z%]*(?:\/\d*[a-z]+)?)?/.exec(text.value.slice(from))
  return { from, to: from + now.length }
}

// ---- what to begin with

for (const [i, example] of start.examples.entries()) $("examples").append(make("option", { value: i }, example.name))
$("examples").onchange = event => {
  const example = start.examples[event.target.value]
  event.target.value = ""
  if (!example) return
  chosen = ""
  good = null
  replace(0, text.value.length, example.text)
}

for (const block of start.blocks) $("promise").before(make("button", { type: "button", title: block.about, onclick: () => add(block) }, block.name))

// replace changes the text as if somebody typed it, so that it can be undone.
function replace(from, to, by) {
  text.focus()
  text.setSelectionRange(from, to)
  if (!document.execCommand("insertText", false, by)) text.setRangeText(by, from, to, "end")
  ask()
}

// add declares a building block and lets the service that is shown need it.
function add(block) {
  let declares = block.declares, needs = block.needs
  for (const name of block.names) {
    let free = name
    for (let n = 2; new RegExp(`(?<![\\w-])${free}(?![\\w-])`).test(text.value.replace(/#.*|"[^"]*"/g, "")); n++) free = name + n
    const all = new RegExp(`(?<![\\w"-])${name}(?![\\w"-])`, "g")
    declares = declares.replace(all, free)
    needs = needs.replace(all, free)
  }
  const services = [...text.value.matchAll(/^[ \t]*service\s+([^\s{"]+)[^{#\n]*\{/gm)]
  const service = services.find(s => s[1] === ($("target").value || chosen)) ?? services.at(-1)
  if (declares) declares += "\n"
  if (!service) {
    const before = text.value.trimEnd()
    return replace(0, text.value.length, `${before && before + "\n\n"}${declares}\nservice shop {\n  ${needs}\n}\n`)
  }
  let end = service.index + service[0].length
  for (let depth = 1; end < text.value.length; end++) {
    const rest = /^(?:#.*|"[^"\n]*")/.exec(text.value.slice(end))
    if (rest) end += rest[0].length - 1
    else if (text.value[end] === "{") depth++
    else if (text.value[end] === "}" && --depth === 0) break
  }
  const body = text.value.slice(service.index, end).trimEnd()
  const [clause] = needs.split(" ")
  if (!declares && body.includes(clause)) { // once is enough
    text.focus()
    const at = service.index + body.indexOf(clause)
    return text.setSelectionRange(at, at + clause.length)
  }
  replace(service.index, end, `${declares && declares + "\n"}${body}\n  ${needs}\n`)
}

// promise requires an availability of a target, with the number ready to be typed over.
function promise(target) {
  const all = text.value.trimEnd(), line = `require ${target}.availability >= `, at = all.indexOf(line)
  if (at < 0) replace(0, text.value.length, `${all}\n\n${line}99.9%\n`)
  const from = (at < 0 ? all.length + 2 : at) + line.length
  text.setSelectionRange(from, from + /^[\d.]*%?/.exec(text.value.slice(from))[0].length)
  text.focus()
}

// ---- the file, or the address

let remembering = 0
function remember() {
  if (onDisk !== null) {
    $("save").disabled = text.value === onDisk
    return
  }
  if (!engine.link) return
  clearTimeout(remembering)
  remembering = setTimeout(async () => history.replaceState(null, "", "#" + (await engine.link(text.value))), 300)
}

async function save() {
  const saved = text.value
  try {
    await engine.save(saved, onDisk)
    onDisk = saved
    remember()
  } catch (error) {
    $("file").textContent = "not saved: " + error.message
  }
}

// follow takes what the file says now; what was typed and not saved is not thrown away.
function follow(file) {
  const untouched = onDisk === null || text.value === onDisk || text.value === file.text
  if (!untouched && file.text === onDisk) return // it is what was saved
  onDisk = file.text
  $("file").textContent = file.name
  $("save").hidden = false
  $("changed").hidden = untouched
  if (untouched) {
    if (text.value !== file.text) text.value = file.text
    const first = file.text.split("\n").findIndex(line => line && !line.startsWith("#"))
    if (!answer) requestAnimationFrame(() => (text.scrollTop = (first - 3) * parseFloat(getComputedStyle(text).lineHeight)))
    remember()
    show(file.answer)
  }
}

$("save").onclick = save
$("theirs").onclick = () => { $("changed").hidden = true; put(onDisk) }
$("mine").onclick = () => { $("changed").hidden = true; remember() }
$("link").onclick = async () => {
  history.replaceState(null, "", "#" + (await engine.link(text.value)))
  try {
    await navigator.clipboard.writeText(location.href)
    $("link").textContent = "Copied"
  } catch { // a browser may forbid it
    $("link").textContent = "It is the address above"
  }
  setTimeout(() => ($("link").textContent = "Copy link"), 1500)
}
$("target").onchange = event => { chosen = event.target.value; showTarget() }
text.oninput = ask
text.onscroll = scrolled
document.addEventListener("selectionchange", explain)
addEventListener("keydown", event => {
  if ((event.ctrlKey || event.metaKey) && event.key === "s") {
    event.preventDefault()
    if (onDisk !== null) save()
  }
})

engine.open(follow).then(opened => {
  if (opened === undefined) return // a file, which comes to follow
  $("link").hidden = false
  $("file").textContent = "How long is your system down, and why?"
  text.value = opened || start.examples[0].text
  ask()
  addEventListener("hashchange", async () => put((await engine.linked()) || text.value))
})
