// This is the body of a function that runs in a report. It returns a sentence for each text of a picture that is
// shortened, is not fully visible, or is too small. The argument has the least font size in points. For print, it also
// has the name and the height of the pages to check.

const { leastPoints, page, pageHeight } = arguments[0]
const slack = 1 // pixels, for rounding
const pointsPerPixel = 72 / 96
const problems = []

for (const details of document.querySelectorAll("details")) details.open = true
const figures = [...document.querySelectorAll("figure")]
if (figures.length === 0) problems.push("the report has no pictures")

// A browser shrinks all pages, with their pictures, if anything is wider than the paper.
const { scrollWidth, clientWidth } = document.documentElement
if (page === "auto" && scrollWidth > clientWidth + slack) {
  const wide = [...document.querySelectorAll("table")].find(t => t.getBoundingClientRect().right > clientWidth + slack)
  problems.push(`the pages shrink to fit ${scrollWidth} pixels of ${JSON.stringify(wide?.innerText.slice(0, 60))}`)
}

for (const figure of figures.filter(f => !page || getComputedStyle(f).page === page)) {
  const title = JSON.stringify(figure.querySelector("title").textContent)
  const shown = [...figure.querySelectorAll("svg")].filter(svg => svg.checkVisibility())
  if (shown.length !== 1) {
    problems.push(`${title} is shown ${shown.length} times`)
    continue
  }
  const frame = shown[0].getBoundingClientRect()
  const left = Math.max(frame.left, 0)
  const right = Math.min(frame.right, figure.getBoundingClientRect().right, document.documentElement.clientWidth)
  if (frame.height > pageHeight) problems.push(`${title} is taller than the page`)

  let smallest = Infinity
  const cut = []
  for (const text of shown[0].querySelectorAll("text")) {
    const box = text.getBoundingClientRect()
    const isInside = box.left >= left - slack && box.right <= right + slack &&
      box.top >= frame.top - slack && box.bottom <= frame.bottom + slack
    if (text.textContent.includes("…") || text.textContent && !isInside) cut.push(text.textContent)
    const { c, d } = text.getScreenCTM()
    smallest = Math.min(smallest, text.getAttribute("font-size") * Math.hypot(c, d) * pointsPerPixel)
  }
  if (smallest === Infinity) problems.push(`${title} is empty`)
  if (smallest < leastPoints) problems.push(`${title} has text of ${smallest.toFixed(1)} points`)
  if (cut.length > 0) problems.push(`${title} cuts off ${cut.length} texts, such as ${JSON.stringify(cut[0])}`)
}
return problems
