package analytic_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"nines/model"
	"nines/model/analytic"
	"nines/model/bdd"
	"nines/model/modeltest/sketch"
)

func TestNodeLimit(t *testing.T) {
	_, _, err := analytic.Evaluate(t.Context(), &sketch.HugePool().System, analytic.Options{MaxNodes: 200_000})
	if !errors.Is(err, bdd.ErrNodes) || !strings.Contains(err.Error(), "200000") {
		t.Errorf("got error %v, want %v", err, bdd.ErrNodes)
	}
}

func TestCancel(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, _, err := analytic.Evaluate(ctx, &sketch.HugePool().System, analytic.Options{})
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got error %v, want %v", err, context.DeadlineExceeded)
	}
}

func TestManyDeploys(t *testing.T) {
	s := &sketch.Builder{}
	shop := s.Service("shop", 0.95)
	s.AddDeploys(shop, model.Deploys{Rate: 1, Detect: sketch.Exp(50), Rollback: sketch.Exp(50), Hits: model.ProbOf(0.01)})
	s.Report(shop)
	if _, _, err := analytic.Evaluate(t.Context(), &s.System, analytic.Options{}); !errors.Is(err, analytic.ErrDeploys) {
		t.Errorf("got error %v, want %v", err, analytic.ErrDeploys)
	}
}

// unsettled is a cycle in which a wrong answer goes round for ever: while the
// part liar is wrong and the part weak is down, the answer of p is gone after
// the first round, and with it the wrong answer that has reached a by then.
func unsettled() *sketch.Builder {
	s := &sketch.Builder{}
	liar, weak := s.Leaf(s.Part("liar", sketch.Byzantine(9, 1, 1))), s.Leaf(s.Part("weak", sketch.Stop(9, 1)))
	good := s.Leaf(s.Part("good"))
	a, b, p := s.Service("a", 0), s.Service("b", 0), s.Service("p", 0)
	s.Nodes[a].Children = []int{b, s.Fallback(s.Series(p, liar), good, 1)}
	s.Nodes[b].Children = []int{a}
	s.Nodes[p].Children = []int{weak, a}
	s.Report(a)
	return s
}

func TestUnsettled(t *testing.T) {
	s := unsettled()
	if _, _, err := analytic.Evaluate(t.Context(), &s.System, analytic.Options{}); !errors.Is(err, model.ErrUnsettled) {
		t.Errorf("got error %v, want %v", err, model.ErrUnsettled)
	}
	checkLongRun(t, &s.System)
}
