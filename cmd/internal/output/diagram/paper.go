package diagram

import (
	"nines/cmd/internal/output/chart"
	"nines/cmd/internal/output/graph"
)

// OnPaper lays the graph out anew, to fill a page. If no page has room for all of it, the graph is simplified as for a
// slide.
func (d *drawing) OnPaper(pages []chart.Page) (chart.Picture, chart.Page) {
	const least = chart.LeastPrintedSize / graph.LineSize
	for _, page := range pages {
		if s := d.newSearch(page.Width, page.Height); s.tryNarrowed(d.unwrapped, least) {
			return s.best, page
		}
	}
	brief := *d
	brief.Caption = d.WithNote("This diagram is simplified to fit the page.")
	page := pages[0]
	return brief.newSearch(page.Width, page.Height).simplify(least, least, least), page
}
