package present

import (
	"context"
	"slices"

	"nines/cmd/internal/analyze"
	"nines/cmd/internal/words/summary"
)

// selectOne returns the selection for a picture of a single service. The default is the service that leads.
func selectOne(ctx context.Context, a *analyze.Analyzer) ([]string, error) {
	if len(a.Targets) > 0 {
		return a.Targets, nil
	}
	lead, err := a.FindLead(ctx, nil)
	if lead == "" {
		return nil, err
	}
	return []string{lead}, nil
}

// withLead returns the services for a picture of several: the headline services, and the one that misses its SLO by
// most. It keeps a selection of the user.
func withLead(ctx context.Context, a *analyze.Analyzer) ([]string, error) {
	headline := a.Headline()
	isInner := func(name string) bool { return !slices.Contains(headline, name) }
	if len(a.Targets) > 0 || !slices.ContainsFunc(summary.Contenders(a.System), isInner) {
		return a.Targets, nil
	}
	lead, err := a.FindLead(ctx, nil)
	if lead == "" || slices.Contains(headline, lead) {
		return nil, err
	}
	return append([]string{lead}, headline...), nil
}
