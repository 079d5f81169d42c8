package replay

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mathext"

	"nines/cmd/internal/words/lists"
	"nines/cmd/internal/words/quantity"
	"nines/model"
)

// This file looks for patterns in a log of faults that suggest errors in the model, such as a missing dependency.

// The kinds of Diagnosis.
const (
	Dependency  = "dependency"   // faults that the model considers harmless coincide with unexplained outages
	CommonCause = "common_cause" // components that the model considers independent fail together
	Understated = "understated"  // one failure mode keeps causing more downtime than predicted
	Overstated  = "overstated"   // one failure mode keeps causing less downtime than predicted
	NoFault     = "no_fault"     // outages overlap no logged fault
)

// A Diagnosis is a pattern in the log that suggests an error in the model. It shows an association, not a cause.
type Diagnosis struct {
	Kind       string
	Components []string
	Mode       string  // the failure mode, as logged, if the pattern is limited to one
	Count      int     // how often the pattern occurs
	Expected   float64 // how often it would occur by chance; 0 for NoFault
	Text       string  // describes the pattern
	Help       string  // suggests an edit
}

// A pattern needs all of these to become a diagnosis.
const (
	leastCount   = 3    // occurrences
	leastHarmful = 0.8  // the share of a component's supposedly harmless faults that overlap unexplained outages
	significance = 0.01 // the significance level, before the Bonferroni correction for the number of candidates
)

// isSignificant reports whether a pattern is too unlikely to be an accident. chance is the probability of such an
// accident for one candidate. The more candidates are tested, the more accidents occur, so isSignificant multiplies
// chance by their number. This is the Bonferroni correction.
func isSignificant(chance float64, candidates int) bool {
	return chance*float64(candidates) < significance
}

// diagnose returns the diagnoses for the log and the mismatched outages: first hidden dependencies, then failure modes
// with a wrong effect, then common causes, then outages that overlap no logged fault.
func (m *matcher) diagnose(unexplained, unobserved []Outage) []Diagnosis {
	isSmaller := func(o Outage) bool { return o.Downtime < o.Matched } // than the outage that some runs have
	dependencies, others := m.hiddenDependencies(slices.DeleteFunc(slices.Clone(unexplained), isSmaller))
	return slices.Concat(
		dependencies,
		m.wrongModes(Understated, others),
		m.wrongModes(Overstated, unobserved),
		m.commonCauses(),
		m.withoutFault(unexplained),
	)
}

// A suspect is a component or service that failed often enough to be tested for a pattern. It can also be all replicas
// of a component together. Its faults are in order of their start.
type suspect struct {
	*subject
	faults []fault
	mode   string // set if faults holds only the faults of this failure mode
}

// byMode splits s into one suspect for each failure mode, however few faults that has.
func (s suspect) byMode() []suspect {
	var all []suspect
	for _, same := range lists.Group(s.faults, func(f fault) string { return strings.ToLower(f.Mode) }) {
		all = append(all, suspect{subject: s.subject, faults: same, mode: same[0].Mode})
	}
	return all
}

// faultsText names the faults of s in a sentence, as in "`db` faults" or "`db` faults of the mode `hang`".
func (s suspect) faultsText() string {
	if s.mode == "" {
		return "`" + s.name + "` faults"
	}
	return fmt.Sprintf("`%s` faults of the mode `%s`", s.name, s.mode)
}

// suspects groups faults by their subject, which is the component or service that the log names. It returns each
// subject that has at least leastCount faults, together with those faults.
func suspects(faults []fault) []suspect {
	var all []suspect
	for _, same := range lists.Group(faults, func(f fault) *subject { return f.subject }) {
		if len(same) >= leastCount {
			all = append(all, suspect{subject: same[0].subject, faults: same})
		}
	}
	return all
}

// pooledSuspects groups faults by their name without indexes, so that web[1] and web[2] count together as web. It
// returns the groups that have at least leastCount faults, of at least two different replicas.
func pooledSuspects(faults []fault) []suspect {
	var all []suspect
	for _, same := range lists.Group(faults, func(f fault) string { return model.Unindexed(f.Name) }) {
		subjects := lists.UniqueBy(same, func(f fault) *subject { return f.subject })
		if len(same) < leastCount || len(subjects) < 2 {
			continue
		}
		pooled := &subject{name: model.Unindexed(same[0].Name)}
		for _, f := range subjects {
			pooled.members = append(pooled.members, f.subject.members...)
		}
		all = append(all, suspect{subject: pooled, faults: same})
	}
	return all
}

// binomialTail returns the probability of at least k successes in n trials that each succeed with the probability p.
// That equals the regularized incomplete beta function I_p(k, n-k+1). k must be above 0.
func binomialTail(k, n int, p float64) float64 {
	return mathext.RegIncBeta(float64(k), float64(n-k+1), p)
}

// overlaps returns how many faults overlap an outage or are at most m.exposure.slack seconds from one. expected is how
// many would be if the faults had happened at random times.
func (m *matcher) overlaps(faults []fault, outages []outageSpan) (count int, expected float64) {
	slack := m.exposure.slack
	// A fault overlaps an outage if it starts between o.start - slack - faultLength and o.end + slack. The total
	// length of these windows, as a share of the observed time, is the chance of an overlap at a random time.
	paddedOutageTime := 0.0 // the total length of the windows, without faultLength
	for _, o := range outages {
		paddedOutageTime += o.end - o.start + 2*slack
	}
	for _, f := range faults {
		if len(outagesNear(outages, f.Start, f.End, slack)) > 0 {
			count++
		}
		faultLength := f.End - f.Start
		windowTime := paddedOutageTime + float64(len(outages))*faultLength
		expected += min(1, windowTime/m.exposure.observedTime.total())
	}
	return count, expected
}

// A coincidence counts how often two suspects, or two replicas of one suspect, failed together. Two faults happen
// together if they begin at most [Options.Slack] seconds apart.
type coincidence struct {
	first, second int     // indexes of the suspects; equal for two replicas of one suspect
	count         int     // how often they failed together
	expected      float64 // how often they would do so by chance
}

// commonCauses finds components that fail together more often than the model predicts. A pair must fail together at
// least 3 times, and significantly more often than chance and shared failure domains explain. Overlapping pairs, such
// as (a, b) and (b, c), get a single diagnosis.
//
// It skips pairs that the model connects in another way. It ignores maintenance, and faults that began before the
// replayed period.
func (m *matcher) commonCauses() []Diagnosis {
	isExcluded := func(f fault) bool { return m.log.isMaintenance(f.Mode) || f.Start < 0 }
	all := suspects(slices.DeleteFunc(slices.Clone(m.log.inPeriod), isExcluded))
	slices.SortFunc(all, func(a, b suspect) int { return cmp.Compare(a.name, b.name) })
	ties := newTies(m.log) // the ways in which the model already connects subjects
	frequent, candidates := m.frequentPairs(all)

	// frequentPairs assumed independent failures, and made no Bonferroni correction. Test its pairs more strictly.
	sets := model.NewDisjointSets(len(all)) // joins overlapping pairs, so that they get one diagnosis
	var significant []coincidence
	for _, c := range frequent {
		// Two suspects in the same zone are expected to fail together whenever that zone fails.
		domainFailureRate, otherwiseIndependent := ties.sharedRate(all[c.first].subject, all[c.second].subject)
		c.expected += domainFailureRate * m.log.length
		if otherwiseIndependent && isSignificant(c.chance(), candidates) {
			significant = append(significant, c)
			sets.Join(c.first, c.second)
		}
	}
	var found []Diagnosis
	for _, pairs := range lists.Group(significant, func(c coincidence) int { return sets.Find(c.first) }) {
		found = append(found, m.commonCause(all, pairs))
	}
	return found
}

// frequentPairs returns the pairs of suspects that fail together at least leastCount times, and significantly more
// often than independent suspects would. A suspect with several replicas is also paired with itself. candidates is the
// number of pairs that were tested.
func (m *matcher) frequentPairs(all []suspect) (frequent []coincidence, candidates int) {
	// This is the chance that two faults at random times begin close enough to count as together.
	chancePerPair := 2 * m.exposure.slack / m.log.length
	for i, a := range all {
		for j := i; j < len(all); j++ {
			b := all[j]
			c := coincidence{first: i, second: j}
			var faultPairs float64 // the number of ways to pick two faults that could have happened together
			switch hasReplicas := len(a.members) > 1; {
			case i != j:
				c.count = countPairs(a.faults, b.faults, m.exposure.slack)
				faultPairs = float64(len(a.faults) * len(b.faults))
			case hasReplicas: // pair the replicas of a with each other
				c.count = countBursts(a.faults, m.exposure.slack)
				faultPairs = float64(len(a.faults)*(len(a.faults)-1)) / 2
			default: // a single component cannot fail together with itself
				continue
			}
			c.expected = faultPairs * chancePerPair
			candidates++
			if c.count >= leastCount && c.chance() < significance {
				frequent = append(frequent, c)
			}
		}
	}
	return frequent, candidates
}

// chance returns the probability that two suspects fail together at least c.count times by chance, by the Poisson
// distribution with the mean c.expected. c.count must be above 0.
func (c coincidence) chance() float64 { return mathext.GammaIncReg(float64(c.count), c.expected) }

// countPairs returns how many faults of a can be paired with a different fault of b that begins within slack seconds
// of it. Both lists must be in order of their start.
func countPairs(a, b []fault, slack float64) int {
	count := 0
	for len(a) > 0 && len(b) > 0 {
		switch {
		case math.Abs(a[0].Start-b[0].Start) <= slack:
			count++
			a = a[1:]
			b = b[1:]
		case a[0].Start < b[0].Start:
			a = a[1:]
		default:
			b = b[1:]
		}
	}
	return count
}

// countBursts returns the number of bursts among faults, which must be in order. A burst is two or more faults
// that begin within slack seconds of the first of them.
func countBursts(faults []fault, slack float64) int {
	count := 0
	for len(faults) > 0 {
		n := 1
		for n < len(faults) && faults[n].Start-faults[0].Start <= slack {
			n++
		}
		if n > 1 {
			count++
		}
		faults = faults[n:]
	}
	return count
}

// commonCause returns the diagnosis for some pairs of suspects that failed together too often. The indexes in pairs
// refer to all. The numbers in the diagnosis come from the pair that failed together most often.
func (m *matcher) commonCause(all []suspect, pairs []coincidence) Diagnosis {
	involved := map[int]bool{}
	for _, c := range pairs {
		involved[c.first] = true
		involved[c.second] = true
	}
	most := slices.MaxFunc(pairs, func(a, b coincidence) int { return cmp.Compare(a.count, b.count) })
	d := Diagnosis{Kind: CommonCause, Count: most.count, Expected: most.expected}
	var group []suspect
	var quoted []string
	for _, i := range slices.Sorted(maps.Keys(involved)) {
		group = append(group, all[i])
		d.Components = append(d.Components, all[i].name)
		quoted = append(quoted, "`"+all[i].name+"`")
	}
	who := model.JoinNames(quoted)
	times := fmt.Sprintf("%d times", most.count)
	if len(group) == 1 {
		who = "Replicas of " + who
	} else if len(group) > 2 {
		times = "up to " + times
	}
	d.Text = fmt.Sprintf("%s failed within %s of each other %s. The model expects that %s times.",
		who, quantity.Duration(m.exposure.slack), times, quantity.Significant(most.expected, 1))
	// Each time that the pair failed together accounts for two of its faults.
	faultsOfPair := len(all[most.first].faults) + len(all[most.second].faults)
	shareTogether := 2 * float64(most.count) / float64(faultsOfPair)
	meanTimeBetween := m.log.length / float64(most.count)
	d.Help = m.log.commonCauseAdvice(group, shareTogether, meanTimeBetween)
	return d
}

// withoutFault returns one diagnosis for all unexplained outages that overlap no logged fault, or nil if there are
// none. The diagnosis names the largest of these outages, and suggests a `fails` clause that would reproduce their
// frequency and mean downtime.
func (m *matcher) withoutFault(unexplained []Outage) []Diagnosis {
	alone := slices.DeleteFunc(slices.Clone(unexplained), func(o Outage) bool { return o.Faults != nil })
	if len(alone) == 0 {
		return nil
	}
	longest := slices.MaxFunc(alone, func(a, b Outage) int { return cmp.Compare(a.Downtime, b.Downtime) })
	text := fmt.Sprintf("The outage at %s overlaps no logged fault.", m.log.formatTime(longest.Start))
	if len(alone) > 1 {
		text = fmt.Sprintf("%d outages overlap no logged fault. The largest began at %s.",
			len(alone), m.log.formatTime(longest.Start))
	}
	every := m.exposure.observedTime.total() / float64(len(alone))
	clause := failsClause(every, Downtime(alone)/float64(len(alone)))
	help := fmt.Sprintf("Add the cause to the log. If it is unknown, add `%s` to `%s`.", clause, m.log.target.Name)
	if m.log.sys.Nodes[m.log.target.Node].Kind != model.Service {
		help = fmt.Sprintf("Add the cause to the log. If it is unknown, make `%s` depend on a new component with `%s`.",
			m.log.target.Name, clause)
	}
	return []Diagnosis{{Kind: NoFault, Count: len(alone), Text: text, Help: help}}
}
