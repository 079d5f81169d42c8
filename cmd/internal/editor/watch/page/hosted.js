// The keeper for the standalone page, which keeps the model in the address and in the browser's storage. The storage of
// the tab serves a reload, and the lasting storage has every edited model. The next visit shows the one edited last.
"use strict"

// toLink encodes a model for the part of the address after #. The format "deflate" (zlib) has a checksum.
async function toLink(model) {
  const bytes = await piped(model, new CompressionStream("deflate")).arrayBuffer()
  const base64 = btoa(Array.from(new Uint8Array(bytes), b => String.fromCharCode(b)).join(""))
  return base64.replace(/\+/g, "-").replace(/\//g, "_").replace(/=/g, "") // the URL-safe alphabet
}

// fromLink returns the model in a link, or null if the link is damaged. It ignores punctuation at the end, which
// comes from the sentence around the link.
async function fromLink(link) {
  try {
    const base64 = decodeURIComponent(link).replace(/[^\w-]+$/, "")
    const bytes = fromBase64(base64.replace(/-/g, "+").replace(/_/g, "/"))
    const zlibHeader = 0x78 // Links that were made before version 1.9 have no header, and never start with this byte.
    return await piped(bytes, new DecompressionStream(bytes[0] === zlibHeader ? "deflate" : "deflate-raw")).text()
  } catch {
    return null
  }
}

let ownLink = "" // the link that the page last wrote
let linking = 0 // the timer that updates the address
const given = new Set() // the models of opened links, and deleted models

// isOwn reports whether a model is the visitor's own work.
const isOwn = model => model.trim() !== "" && !given.has(model) && start.examples.every(e => e.text !== model)
const isEdited = () => isOwn(text.value)

// isLinkInQuestion reports whether the address has a link that the page has not opened, and must therefore keep.
const isLinkInQuestion = () => Boolean($("opened") ?? $("damaged"))

const keeper = {
  fileName: () => "model.nines",
  isAtRisk: () => isEdited() && !storedModels().includes(text.value),
  loadExample: example => replaceModel("example", `the example "${example.name}"`, example.text),
  // leave keeps a model that the visitor is overwriting. The text in the editor then counts as another model.
  leave(model) {
    switches.push([model, text.value])
    if (kept === model) kept = null
    if (isOwn(model) && !storedModels().includes(model)) storeModels([...storedModels(), model])
  },
  changed() {
    notify("damaged")
    notify("left")
    storeForNextVisit()
    storeInTab()
    clearTimeout(linking)
    linking = setTimeout(() => isLinkInQuestion() || updateAddress(), 300)
  },
  save: download,
}

// storeInTab stores the model with the link that it supersedes, because the address follows only after a delay.
function storeInTab() {
  const link = isLinkInQuestion() ? null : location.hash.slice(1)
  store("sessionStorage", "model", { text: text.value, link, isEdited: isEdited() })
}

// ---- The stored models

let kept = null // the stored model that this tab's next edit replaces
let opened = null // the text from which the current edits started
let previous = null // the text before the current change
const switches = [] // the pairs of models of which one has replaced the other in the editor

// storedModels returns the texts in the lasting storage, the one edited last at the end.
const storedModels = path => stored("localStorage", "models", path) ?? []

function storeModels(models) {
  const isStored = store("localStorage", "models", models)
  showModels()
  return isStored
}

// mergeStorage moves the models that earlier versions stored under the address with index.html.
function mergeStorage() {
  const path = folder + "index.html"
  const lists = [storedModels(), storedModels(path)]
  if (!lists[1].length) return
  if (location.pathname !== path) lists.reverse() // The latest model of this address stays the latest.
  const latestFirst = new Set(lists.flat().reverse())
  if (storeModels([...latestFirst].reverse())) localStorage.removeItem(storageKey("models", path))
}

// storeForNextVisit follows a change of the text. An edit replaces this tab's stored model, or removes it if nothing of
// the visitor's work is left. A switch to another model replaces none, also when it is undone or redone.
function storeForNextVisit() {
  const before = previous
  previous = text.value
  if (before === text.value) return
  const isSwitch = !gesture && switches.some(pair => pair.includes(before) && pair.includes(text.value))
  if (before === null || isSwitch) return adopt()
  if (text.value !== opened) given.delete(text.value) // The visitor has written it, although a link had it too.
  const others = storedModels().filter(model => model !== kept)
  const own = isEdited() ? [text.value] : []
  if (!storeModels([...others.filter(model => !own.includes(model)), ...own])) return
  kept = isEdited() && !others.includes(text.value) ? text.value : null
}

// adopt makes the model in the editor this tab's stored model. That is no edit, so it does not become the latest.
function adopt() {
  opened = text.value
  kept = isEdited() ? text.value : null
  if (keeper.isAtRisk()) storeModels([kept, ...storedModels()])
  else showModels()
}

const deleted = new Set() // the models that this tab has deleted, and can restore
let listed = [] // the models in the menu, where the deleted ones keep their places

// showModels fills the menu of stored models. Versions of one model begin alike, so each also shows a line of its own.
function showModels() {
  const models = storedModels().reverse()
  $("yours").textContent = `Your models (${models.length})`
  for (const model of models) deleted.delete(model)
  for (const [i, model] of listed.entries()) {
    if (deleted.has(model)) models.splice(i, 0, model)
  }
  listed = models
  $("yours").hidden = !models.length
  if (!$("models").matches(":popover-open")) return
  if (!models.length) return $("models").hidePopover()
  const lines = models.map(model => new Set(model.trim().split("\n")))
  $("models").replaceChildren(...models.map((model, i) => {
    const own = [...lines[i]].find(line => line.trim() && lines.every((other, k) => k === i || !other.has(line)))
    const count = model.trim().split("\n").length
    const facts = [`${count} line${count > 1 ? "s" : ""}`, own && brief(own, 70)]
    const name = brief(model)
    const details = make("small", {}, facts.filter(Boolean).join(" · "))
    const state = { ariaCurrent: model === text.value, disabled: deleted.has(model) }
    const open = make("button", { ...state, onclick: () => openStored(model) }, name, details)
    const [label, action] = deleted.has(model) ? ["Restore", restoreStored] : ["Delete", deleteStored]
    const onclick = event => {
      if (event.detail <= 1) action(model) // The second click of a double click would undo the first.
      $("models").children[i]?.lastChild.focus()
    }
    return make("li", {}, open, make("button", { ariaLabel: `${label} ${name}`, onclick }, label))
  }))
}

function openStored(model) {
  $("models").hidePopover()
  given.delete(model)
  if (model === text.value) adopt()
  else replaceModel("example", "the stored model", model)
}

function deleteStored(model) {
  store("localStorage", "deleted", model) // tells the other tabs, which would store it again if they show it
  store("localStorage", "deleted", null)
  disown(model)
  deleted.add(model)
  storeModels(storedModels().filter(other => other !== model))
}

function restoreStored(model) {
  given.delete(model)
  storeModels(listed.filter(other => other === model || !deleted.has(other)).reverse())
  if (model === text.value) adopt()
  storeInTab()
}

// disown keeps a deleted model out of the storage. If the editor has it, it stays there, and an edit stores it anew.
function disown(model) {
  if (model !== text.value) return
  given.add(model)
  adopt()
  keeper.changed()
}

addEventListener("storage", event => {
  if (event.key === storageKey("deleted")) disown(JSON.parse(event.newValue))
  else if (keeper.isAtRisk()) adopt() // Another tab has opened this tab's model, and has edited it.
  showModels()
})
$("models").ontoggle = showModels

// ---- Opening models

async function updateAddress() {
  const before = location.hash
  const state = { isEdited: isEdited() } // comes back with the browser's Back button
  const link = await toLink(text.value)
  if (location.hash !== before && location.hash !== "#" + ownLink) return // the visitor has opened another link
  history.replaceState(state, "", "#" + link)
  ownLink = link
  storeInTab()
}

// replaceModel loads a model that `what` names. It first asks if the browser has refused to store the current one.
function replaceModel(topic, what, model) {
  const close = () => {
    notify(topic)
    keeper.changed()
  }
  const accept = () => {
    const leavesStored = isEdited() && !keeper.isAtRisk()
    switches.push([text.value, model])
    load(model)
    notify("opened") // Either answer settles both questions.
    notify("example")
    keeper.changed()
    if (leavesStored) notify("left", 'The model that you edited is still in "Your models".', { OK: () => notify("left") })
  }
  if (!keeper.isAtRisk()) return accept()
  const question = `The browser has not stored your edited model. Replace it with ${what}?`
  notify(topic, question, { Replace: accept, "Keep my model": close, Download: download })
}

// openLink shows the model that fromLink has found in the address. isOwnWork says that the page wrote that link for an
// edited model.
function openLink(model, isOwnWork) {
  notify("opened")
  notify("damaged")
  if (model === null) {
    if (!isEdited()) load("") // The results of an example must not pass for those of the link.
    const shown = isEdited() ? " The page shows your own model instead." : ""
    const message = "This link is damaged, perhaps because its end was cut off. Ask for the whole link." + shown
    notify("damaged", message, { OK: keeper.changed })
  } else if (model === text.value) {
    keeper.changed()
  } else {
    if (!isOwnWork) given.add(model)
    replaceModel("opened", "the model in the link", model)
  }
  storeInTab()
}

// openPage shows the model of a reloaded tab, the visitor's edited model, the model in the link, or the first example.
async function openPage() {
  const link = location.hash.slice(1)
  const isOwnWork = history.state?.isEdited
  const tab = stored("sessionStorage", "model")
  const edited = tab ? (tab.isEdited ? tab.text : null) : storedModels().at(-1) ?? null
  const isReload = link === tab?.link
  const opensLink = link !== "" && !isReload
  const model = opensLink ? await fromLink(link) : tab?.text ?? start.examples[0].text
  if (edited === null && !(opensLink && isOwnWork)) given.add(model)
  if (edited === null && opensLink) choose("")
  begin(edited ?? model ?? "")
  if (opensLink) openLink(model, isOwnWork)
}

addEventListener("hashchange", async () => {
  if (!location.hash) return
  clearTimeout(linking)
  const isOwnWork = history.state?.isEdited
  openLink(await fromLink(location.hash.slice(1)), isOwnWork)
})
$("link").hidden = false
$("link").onclick = () => afterWaiting(async () => {
  await updateAddress()
  try {
    await navigator.clipboard.writeText(location.href)
    $("link").textContent = "Copied"
  } catch { // the browser may deny access to the clipboard
    $("link").textContent = "Copy it from the address bar"
  }
  setTimeout(() => ($("link").textContent = "Copy link"), 1500)
})
$("file").textContent = "Predict the availability of your system. The model stays in your browser."
engine.open()
mergeStorage()
openPage()
