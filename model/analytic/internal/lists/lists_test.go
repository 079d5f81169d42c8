package lists

import (
	"fmt"
	"testing"
)

func TestOrder(t *testing.T) {
	words, none := []string{"ccc", "a", "bb", "a", "ddd"}, []string(nil)
	length := func(s string) int { return len(s) }
	for _, c := range []struct {
		got  any
		want string
	}{
		{Map(words, length), "[3 1 2 1 3]"},
		{FlatMap([]int{2, 0, 3}, Range), "[0 1 0 1 2]"},
		{Pick(words, Where(len(words), func(i int) bool { return len(words[i]) > 1 })), "[ccc bb ddd]"},
		{Group(words, length), "[[ccc ddd] [a a] [bb]]"},
		{Unique(words), "[ccc a bb ddd]"},
		{Set(words), "map[a:true bb:true ccc:true ddd:true]"},
		{[]int{Sum(words, length), Max(words, length), Max(none, length)}, "[10 3 0]"},
		{[]bool{Filter(words, func(string) bool { return false }) == nil, FlatMap([]int{0}, Range) == nil}, "[true true]"},
	} {
		if got := fmt.Sprint(c.got); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}
