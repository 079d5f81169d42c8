package analytic_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
)

// A mixedModel writes a random model of 4 to 12 components with exponential times from seconds to decades. Its chains
// are large enough for the solver's shortcuts, and mix the time scales on which those shortcuts rely.
type mixedModel struct {
	*rand.Rand
	text       strings.Builder
	unrepaired float64  // the probability that a component has no repair
	shortest   float64  // the shortest mean time to failure of a repaired component
	components int      // declared so far, including replicas and domains
	repaired   []string // the components that a crew may repair
	places     []string // the clauses that may put a component into a domain
}

// randomMission returns a mixed model whose system is called s.
func randomMission(seed uint64) string {
	m := newMixedModel(seed)
	m.unrepaired = oneOf(m.Rand, 0, 0, 0.3, 0.7, 0.7, 1)
	m.line("mission %s", oneOf(m.Rand, m.duration(minute, day), m.duration(day, year), "1y", m.duration(year, 50*year)))
	m.line("system s = %s", m.expression(m.operands(oneOf(m.Rand, 4, 4, 5, 5, 5, 6, 6, 6, 7, 8, 10))))
	return m.text.String()
}

func newMixedModel(seed uint64) *mixedModel {
	m := &mixedModel{Rand: rand.New(rand.NewPCG(seed, 16)), places: []string{""}}
	m.shortest = oneOf(m.Rand, hour, 10*day, year)
	return m
}

func (m *mixedModel) line(format string, args ...any) { fmt.Fprintf(&m.text, format+"\n", args...) }

// duration draws a time between low and high seconds on a logarithmic scale.
func (m *mixedModel) duration(low, high float64) string {
	return fmt.Sprintf("%.0fs", low*math.Pow(high/low, m.Float64()))
}

// failure returns a `fails` clause.
func (m *mixedModel) failure() (clause string, isRepaired bool) {
	if m.Float64() < m.unrepaired {
		return fmt.Sprintf("fails every %s no repair", m.duration(year, 90*year)), false
	}
	every, repair := m.duration(m.shortest, 50*year), m.duration(1, oneOf(m.Rand, hour, day, 90*day))
	if m.IntN(12) == 0 {
		kind := oneOf(m.Rand, "silent", "byzantine")
		return fmt.Sprintf("fails %s every %s detect %s repair %s", kind, every, m.duration(1, year), repair), true
	}
	return fmt.Sprintf("fails every %s repair %s", every, repair), true
}

// name returns a new name for the given number of components.
func (m *mixedModel) name(count int) string {
	m.components += count
	return fmt.Sprint("c", m.components)
}

// component declares one component. more is added to its failure.
func (m *mixedModel) component(more string) string {
	name := m.name(1)
	failure, isRepaired := m.failure()
	m.line("component %s%s { %s%s }", name, oneOf(m.Rand, m.places...), failure, more)
	if isRepaired {
		m.repaired = append(m.repaired, name)
	}
	return name
}

// operands declares at least the given number of components, and at most two more.
func (m *mixedModel) operands(components int) (all []string) {
	if m.IntN(4) == 0 {
		domain := m.name(1)
		m.line("domain %s { fails every %s repair %s }", domain, m.duration(30*day, 50*year), m.duration(minute, 30*day))
		m.places = append(m.places, "", " in "+domain)
	}
	for m.components < components || all == nil {
		all = append(all, m.operand())
	}
	if len(m.repaired) > 1 && m.IntN(4) == 0 {
		m.line("crew ops x 1 { repairs %s }", strings.Join(m.repaired[:min(len(m.repaired), 3)], ", "))
	}
	return all
}

// operand declares a component or a group.
func (m *mixedModel) operand() string {
	group := fmt.Sprint("g", m.components)
	switch m.IntN(24) {
	case 0, 1, 2:
		failover := oneOf(m.Rand, "", "switch exponential(mean "+m.duration(1, hour)+")")
		spare := oneOf(m.Rand, "hot", "warm 30%", "cold")
		m.line("standby %s { (%s, %s) %s %s }", group, m.component(""), m.component(""), spare, failover)
	case 3, 4:
		count := 2 + m.IntN(2)
		array := m.name(count)
		failure, _ := m.failure()
		m.line("component %s[%d] { %s }", array, count, failure)
		if m.IntN(2) == 0 {
			m.line("common cause %s among %s", oneOf(m.Rand, "0.1%", "10%"), array)
		}
		return fmt.Sprintf("(%d of %s)", 1+m.IntN(2), array)
	case 5:
		const loses = " loses data"
		m.line("store %s { (%s, %s, %s) read 1 write 2 }", group, m.component(loses), m.component(loses), m.component(loses))
	case 6:
		m.line("quorum %s { (%s, %s, %s) elect exponential(mean %s) }",
			group, m.component(""), m.component(""), m.component(""), m.duration(1, minute))
	case 7:
		a, b := m.component(""), m.component("")
		m.line("shock every %s hits %s, %s each 30%% repair %s", m.duration(day, 50*year), a, b, m.duration(1, day))
		return fmt.Sprintf("(%s or %s)", a, b)
	default:
		return m.component("")
	}
	return group
}

// expression combines all operands. Larger models get less redundancy, so that their states can be listed up to the
// first outage.
func (m *mixedModel) expression(operands []string) string {
	if len(operands) == 1 {
		return operands[0]
	}
	first := 1 + m.IntN(len(operands)-1)
	second := first + 1 + m.IntN(len(operands)-first)
	inputs := []string{m.expression(operands[:first]), m.expression(operands[first:second])}
	if second < len(operands) {
		inputs = append(inputs, m.expression(operands[second:]))
	}
	needed := 1
	if m.IntN(14) < m.components {
		needed = 2 + m.IntN(len(inputs)-1)
	}
	return fmt.Sprintf("%d of (%s)", needed, strings.Join(inputs, ", "))
}
