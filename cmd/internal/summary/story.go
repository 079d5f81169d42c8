package summary

import (
	"cmp"
	"maps"
	"slices"

	"nines/cmd/internal/judge"
	"nines/cmd/internal/words/lists"
	"nines/model"
)

// Subjects are the services that an output is about.
type Subjects struct {
	Lead      string   // the service that every output starts with; "" if the model has none
	Services  []string // the headline services and those with a requirement, in the order in which they would lead
	Headline  []string // see Choose
	Displayed []string // see Displayed
	Compares  bool     // an output starts with a table of the headline services, and not with the lead
}

// MaxCompared is the number of services up to which a comparison shows the causes of each.
const MaxCompared = 3

// WithCauses returns the services whose causes a summary shows.
func (s Subjects) WithCauses() []string {
	if s.Compares && len(s.Headline) <= MaxCompared {
		return s.Headline
	}
	return []string{s.Lead}
}

// A Story is what every output says first about a model. The analysis fills it in, and the outputs only read it.
type Story struct {
	Subjects
	System   *model.System
	Verdicts []model.Verdict // on the requirements of every kind: the missed ones, the undecided ones, and the met ones

	results []model.Result
}

// NewStory ranks the services and the verdicts. A service that the user has named leads. Otherwise one that misses a
// requirement does, beginning with the SLO that is missed by most. Otherwise the headline service that is closest to
// missing its SLO does, or the first one. A missed limit on data loss counts for the service that uses the data.
//
// results should include those of the [Contenders].
func NewStory(sys *model.System, selected []string, results []model.Result, verdicts []model.Verdict) Story {
	s := Story{System: sys, Verdicts: slices.Clone(verdicts), results: results}
	s.Headline = judge.Choose(sys, selected)
	s.Displayed = Displayed(sys, selected)
	ranks := s.serviceRanks(selected)
	s.Services = judge.NamesOf(judge.TargetsNamed(sys, slices.Collect(maps.Keys(ranks))))
	slices.SortStableFunc(s.Services, func(a, b string) int { return ranks[a].compare(ranks[b]) })
	if len(s.Services) == 0 {
		return s
	}
	s.Lead = s.Services[0]
	if len(s.Headline) > 1 {
		missesNothing := ranks[s.Lead].standing > dependencyMisses
		s.Compares = len(selected) > 0 || missesNothing && areAlternatives(sys, judge.TargetsNamed(sys, s.Headline))
	}
	place := func(v model.Verdict) int { return slices.Index(s.Services, s.ServiceOf(v.Requirement)) }
	slices.SortStableFunc(s.Verdicts, func(a, b model.Verdict) int {
		return cmp.Or(
			slices.Index(worstFirst, a.Status)-slices.Index(worstFirst, b.Status),
			place(a)-place(b),
			s.rankOf(a.Requirement, a.Status).compare(s.rankOf(b.Requirement, b.Status)),
		)
	})
	return s
}

var worstFirst = []model.Status{model.Fail, model.Undecided, model.Pass}

// Joint returns the story that a comparison of variants tells: that of the first variant that misses a requirement, or
// else that of the first. It has the services of all.
func Joint(variants []Story) Story {
	first := slices.IndexFunc(variants, func(s Story) bool { return s.Missed() != nil })
	joint := variants[max(0, first)]
	for _, s := range variants {
		joint.Services = lists.Unique(slices.Concat(joint.Services, s.Services))
	}
	return joint
}

// ComparedService returns the service by which several files are compared: the lead of the first, unless the leads differ
// and exactly one service has an SLO in every file. It needs only the Subjects and the System of each story.
func ComparedService(files []Story) string {
	first := files[0]
	if !slices.ContainsFunc(files, func(s Story) bool { return s.Lead != first.Lead }) {
		return first.Lead
	}
	shared := first.servicesWithSLO()
	for _, s := range files[1:] {
		own := s.servicesWithSLO()
		shared = lists.Filter(shared, func(name string) bool { return slices.Contains(own, name) })
	}
	if len(shared) == 1 {
		return shared[0]
	}
	return first.Lead
}

func (s Story) servicesWithSLO() (names []string) {
	for _, q := range s.System.Requirements {
		if judge.IsSLO(s.System, &q) {
			names = append(names, s.ServiceOf(&q))
		}
	}
	return lists.Unique(names)
}

// Missed returns the verdicts on the missed requirements.
func (s Story) Missed() []model.Verdict {
	return lists.Filter(s.Verdicts, func(v model.Verdict) bool { return v.Status == model.Fail })
}

// About returns s with only the verdicts on the named service and its views.
func (s Story) About(service string) Story {
	s.Verdicts = lists.Filter(s.Verdicts, func(v model.Verdict) bool { return judge.AppliesTo(s.System, v.Requirement, service) })
	return s
}

// Status returns the worst verdict, or "" if there is no requirement.
func (s Story) Status() model.Status {
	if len(s.Verdicts) == 0 {
		return ""
	}
	return s.Verdicts[0].Status
}

// UnmetSLO returns the target of the first SLO that is missed or undecided, or "" if there is none.
func (s Story) UnmetSLO() string {
	for _, v := range s.Verdicts {
		if v.Status != model.Pass && judge.IsSLO(s.System, v.Requirement) {
			return s.System.Targets[v.Requirement.Target].Name
		}
	}
	return ""
}

// LacksTables reports whether the tables of an explanation say nothing about a requirement. They cover the downtime, the
// outages and the failures to survive.
func (s Story) LacksTables(q *model.Requirement) bool {
	isAboutSurvival := q.Survives != nil && !q.IsObjective()
	return !judge.IsSLO(s.System, q) && !judge.FocusOn(q).IsSet() && !isAboutSurvival
}

// IsBesideDowntime reports whether requirements are missed, and less downtime would help none of them.
func (s Story) IsBesideDowntime() bool {
	missed := s.Missed()
	return missed != nil && !slices.ContainsFunc(missed, s.dependsOnDowntime)
}

// dependsOnDowntime reports whether fewer or shorter outages would help with a missed requirement.
func (s Story) dependsOnDowntime(v model.Verdict) bool {
	q := v.Requirement
	switch q.Measure {
	case model.RunningCost, model.WrongShare, model.Takeovers:
		return false
	case model.Degraded: // With `up at` or a fallback, the failures that cause outages also degrade a service.
		t := s.System.Targets[q.Target]
		return t.UpAt > 0 || slices.ContainsFunc(s.System.HardBelow(t.Node), func(node int) bool {
			n := &s.System.Nodes[node]
			return n.UpAt > 0 || n.Kind == model.Else || n.Kind == model.Cached
		})
	case model.Answered: // A failed request is late too.
		r := s.ResultOf(s.System.Targets[q.Target].Name)
		if r == nil || v.Value == nil {
			return true
		}
		failed, known := r.Find(model.Unavailability)
		return !known || failed.Value >= judge.LargeShare*(v.Value.Complement.Value-q.Bound.Q)
	}
	return !q.Measure.OfData() && !q.IsAboutLoss()
}

// SLOGoal is the Goal of a service that has only SLOs.
const SLOGoal = "SLO"

// Goal returns the noun for the requirements in a sentence such as "shop meets its SLO".
func (s Story) Goal() string {
	switch {
	case !slices.ContainsFunc(s.Verdicts, func(v model.Verdict) bool { return !judge.IsSLO(s.System, v.Requirement) }):
		return SLOGoal
	case len(s.Verdicts) == 1:
		return "requirement"
	}
	return "requirements"
}

// ServiceOf returns the service that a requirement counts for. A view counts by itself only if it is selected.
func (s Story) ServiceOf(q *model.Requirement) string {
	t := s.System.Targets[q.Target]
	if slices.Contains(s.Headline, t.Name) {
		return t.Name
	}
	return cmp.Or(judge.ViewOf(s.System, t), t.Name)
}

// TextOf returns the [RequirementText] of q.
func (s Story) TextOf(q *model.Requirement) string {
	return RequirementText(q.Text, s.System.Targets[q.Target].Name)
}

// ResultOf returns the result behind the verdicts on the named target, or nil if they needed none.
func (s Story) ResultOf(name string) *model.Result {
	for i := range s.results {
		if s.results[i].Target.Name == name {
			return &s.results[i]
		}
	}
	return nil
}

// Option returns the model as one of several options for the named service, without a result.
func (s Story) Option(name, service string) Option {
	own := s.About(service)
	o := Option{Name: name, Status: own.Status(), Goal: own.Goal()}
	for _, v := range s.Verdicts {
		o.AddVerdict(s.TextOf(v.Requirement), v.Status)
	}
	return o
}
