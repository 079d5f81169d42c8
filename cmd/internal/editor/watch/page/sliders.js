// The sliders. The engine finds the quantities of the model, and writes each of them for every stop of its slider.
"use strict"

// A slider has its elements, its stops, the index `at` of the stop that the model has, and the range of that text.
// `moved` is the version that its last move made. Other numbers may rule out some stops of a limited slider, such as a
// count. Its stops are known to be valid for the version `checked`.
let sliders = new Map() // by key
let slidersText = null // the model that the ranges refer to
let slidersVersion = null // the version of the page with that model

// showParams updates the sliders from an answer. The params come first, and then the numbers that cause the most
// downtime. A slider that the user is moving keeps its stops and its place in the list. A limited one keeps its stops
// until they have been checked.
function showParams({ params, moreParams, text: source }) {
  const old = sliders
  const places = ranges(source, params)
  sliders = new Map(params.map((p, i) => {
    const slider = Object.assign(old.get(p.key) ?? newSlider(p), places[i], { share: p.share, isLimited: p.isLimited })
    slider.name.data = slider.input.ariaLabel = p.name
    const keepsStops = slider.moved === version || isWaiting(slider) || p.isLimited
    if (!keepsStops || slider.stops?.[slider.at].text !== p.stops[p.at].text) {
      setStops(slider, p)
      slider.checked = null
    }
    return [p.key, slider]
  }))
  const areSame = sliders.size === old.size && [...sliders.keys()].every(key => old.has(key))
  const all = [...sliders.values()]
  const focused = all.find(slider => slider.input === document.activeElement)
  if (!areSame || slidersVersion?.text !== version.text && !focused && !all.some(isWaiting)) {
    const labels = all.toSorted((a, b) => b.share - a.share).map(slider => slider.label)
    fill("params", collapsed(labels, Math.max(8, params.filter(p => p.declared).length), "slider"))
    focused?.label.closest("details")?.toggleAttribute("open", true)
    focused?.input.focus({ preventScroll: true })
  }
  $("more").hidden = !moreParams
  slidersText = source
  slidersVersion = version
  checking.drop()
  if (good !== answer) showChecked(params)
  else if (all.some(isUnchecked)) checking.start()
  all.forEach(move)
}

const isUnchecked = slider => slider.isLimited && slider.checked !== version

// checking requests the stops that keep the model valid. If that fails, the limited sliders get all their stops.
const checking = whenIdle("Checking the sliders…", (about, signal) => askAbout("sliders", about, signal), ({ params }) => {
  if (good.version !== version) return
  showChecked(params?.length ? params : good.params)
  sliders.forEach(move)
  finishWaiting()
})

// showChecked gives the limited sliders their stops for the current version. One that is waiting goes to the nearest.
function showChecked(params) {
  for (const [i, slider] of [...sliders.values()].entries()) {
    if (!isUnchecked(slider)) continue
    const wanted = slider.stops[slider.input.value].number
    const distances = params[i].stops.map(stop => Math.abs(stop.number - wanted))
    setStops(slider, params[i], isWaiting(slider) ? distances.indexOf(Math.min(...distances)) : params[i].at)
    slider.checked = version
  }
}

// setStops gives a slider the stops of a param, and puts it on the one with the index `shown`.
function setStops(slider, { stops, at }, shown = at) {
  Object.assign(slider, { stops, at })
  Object.assign(slider.input, { max: stops.length - 1, value: shown, disabled: stops.length < 2 })
  showStop(slider)
}

function newSlider(p) {
  const slider = { name: new Text(), input: make("input", { type: "range" }), value: make("output"), whole: make("small") }
  const title = Object.hasOwn(start.words, p.keyword) ? start.words[p.keyword].replaceAll("`", "") : ""
  slider.label = make("label", { title }, make("span", {}, slider.name, slider.whole), slider.input, slider.value)
  slider.input.oninput = () => {
    slider.gesture ??= {}
    showStop(slider)
    move(slider)
    finishWaiting() // it may be back where it was
  }
  slider.input.onchange = () => (slider.gesture = null) // the drag has ended
  return slider
}

// isWaiting reports whether a slider has been moved, but the model has not changed yet.
const isWaiting = slider => slider.input.valueAsNumber !== slider.at

// showStop displays the value of a slider, and below its name the whole quantity, if that has a range or the like.
function showStop({ stops, input, value, whole }) {
  const stop = stops[input.value]
  value.textContent = input.ariaValueText = stop.value
  whole.textContent = stops.every(s => s.text === s.value) ? "" : stop.text
}

// move writes the stop of a slider into the model. If the model has changed in another way since the last answer, the
// position of the quantity is unknown, and the move waits for the next answer. A limited one also waits for its stops.
function move(slider) {
  if (!isWaiting(slider) || slidersVersion.text !== version.text || isUnchecked(slider)) return
  slider.at = slider.input.valueAsNumber
  const { from, to } = slider
  const replacement = slider.stops[slider.at].text
  const growth = replacement.length - (to - from)
  for (const other of sliders.values()) {
    if (other.from > from) other.from += growth
    if (other.to >= to) other.to += growth
  }
  slidersText = slidersText.slice(0, from) + replacement + slidersText.slice(to)
  keepService()
  change(slidersText, slider.gesture ?? {})
  slidersVersion = slider.moved = slider.checked = version
}

// cancelMoves returns the sliders that are waiting to the values of the model.
function cancelMoves() {
  for (const slider of [...sliders.values()].filter(isWaiting)) {
    slider.input.value = slider.at
    showStop(slider)
  }
}
