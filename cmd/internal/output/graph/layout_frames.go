package graph

import (
	"cmp"
	"math"
	"slices"

	"nines/cmd/internal/words/lists"
)

// This file adds frames to the layered layout, after Sander ("Layout of compound directed graphs", 1996). A frame has
// two border vertices in each of its ranks, and its contents stay between them. The node of the frame itself is its
// heading, and comes first in its top rank, so no link runs through that text.

// framePadding is the space between a frame and its contents.
const framePadding = 8.0

// A frame is the extent of a node that contains others.
type frame struct {
	top, bottom int   // ranks
	left, right []int // the border vertices, from the top
}

// addFrames finds the ranks of the frames, and adds their borders. s.vertices must have only the nodes.
func (s *layering) addFrames() {
	nodes := len(s.vertices)
	s.frames = map[int]*frame{}
	for _, v := range s.vertices {
		if v.parent != noParent {
			s.frames[v.parent] = &frame{top: math.MaxInt}
		}
	}
	for i, v := range s.vertices {
		for outer := v.parent; outer != noParent && s.frames[i] == nil; outer = s.vertices[outer].parent {
			f := s.frames[outer]
			f.top = min(f.top, s.rankOf[i])
			f.bottom = max(f.bottom, s.rankOf[i])
		}
	}
	for i := range nodes {
		if f := s.frames[i]; f != nil {
			s.rankOf[i] = f.top
			s.vertices[i].role = heading
			for r := f.top; r <= f.bottom; r++ {
				f.left = append(f.left, s.addVertex(vertex{parent: i, role: leftBorder}, r))
				f.right = append(f.right, s.addVertex(vertex{parent: i, role: rightBorder}, r))
			}
			s.connect(f.left)
			s.connect(f.right)
		}
	}
}

// frameOfDummy returns the frame in which a link passes through a rank: the innermost around either of its ends that
// reaches that rank.
func (s *layering) frameOfDummy(l link, rank int) int {
	for _, end := range []int{l.to, l.from} {
		for outer := s.vertices[end].parent; outer != noParent; outer = s.vertices[outer].parent {
			if f := s.frames[outer]; f.top <= rank && rank <= f.bottom {
				return outer
			}
		}
	}
	return noParent
}

// gatherFrames reorders the vertices of one rank that are inside outer, so that those of each frame are adjacent.
// Frames have the same order in all ranks.
func (s *layering) gatherFrames(vertices []int, outer int) {
	if len(s.frames) == 0 {
		return
	}
	itemOf := func(v int) int { // the vertex or the frame around it that is directly inside outer
		for v != outer && s.vertices[v].parent != outer {
			v = s.vertices[v].parent
		}
		return v
	}
	isFrame := func(item []int) bool { return len(item) > 1 } // it has at least its borders
	roleOf := func(item []int) role {
		if isFrame(item) {
			return content
		}
		return s.vertices[item[0]].role
	}
	middle := func(item []int) int { return s.vertices[item[len(item)/2]].position }
	items := lists.Group(vertices, itemOf)
	slices.SortStableFunc(items, func(a, b []int) int {
		return cmp.Or(cmp.Compare(roleOf(a), roleOf(b)), cmp.Compare(middle(a), middle(b)))
	})
	frames := slices.DeleteFunc(slices.Clone(items), func(item []int) bool { return !isFrame(item) })
	slices.SortFunc(frames, func(a, b []int) int { return cmp.Compare(itemOf(a[0]), itemOf(b[0])) })
	for k := range items {
		if isFrame(items[k]) {
			items[k], frames = frames[0], frames[1:]
			s.gatherFrames(items[k], itemOf(items[k][0]))
		}
	}
	copy(vertices, slices.Concat(items...))
}

// framesAt returns how many nested frames begin and end at a rank.
func (s *layering) framesAt(rank []int) (begin, end int) {
	for _, i := range rank {
		var tops, bottoms int
		for outer := s.vertices[i].parent; outer != noParent; outer = s.vertices[outer].parent {
			if s.frames[outer].top == s.rankOf[i] {
				tops++
			}
			if s.frames[outer].bottom == s.rankOf[i] {
				bottoms++
			}
		}
		begin = max(begin, tops)
		end = max(end, bottoms)
	}
	return begin, end
}

// alignedWith returns the vertices that must have the same x as vertex i, including i.
func (s *layering) alignedWith(i int) []int {
	switch v := &s.vertices[i]; v.role {
	case leftBorder:
		return s.frames[v.parent].left
	case rightBorder:
		return s.frames[v.parent].right
	}
	return []int{i}
}

// tightenFrames moves the borders and headings in a rank up to the contents of their frames.
func (s *layering) tightenFrames(rank []int) {
	for k, i := range rank {
		if v := &s.vertices[i]; v.role == rightBorder {
			inner := &s.vertices[rank[k-1]]
			v.x = inner.x + minDistance(inner, v)
		}
	}
	for k, i := range slices.Backward(rank) {
		if v := &s.vertices[i]; v.role < content {
			inner := &s.vertices[rank[k+1]]
			v.x = inner.x - minDistance(v, inner)
		}
	}
}

// enclose draws the frames among the given nodes around their contents. Until then, the box of a frame in l is that of
// its heading.
func (g *Graph) enclose(l *Layout, children [][]int, nodes []int) {
	for _, i := range nodes {
		if children[i] == nil {
			continue
		}
		g.enclose(l, children, children[i])
		head := l.Nodes[i]
		box := head
		for _, child := range children[i] {
			box = box.union(l.Nodes[child].grown(framePadding))
		}
		for k, e := range g.Edges {
			if g.isInside(e.From, i) && g.isInside(e.To, i) {
				for _, p := range l.Edges[k] {
					box = box.union(Box{X: p.X, Y: p.Y}.grown(framePadding))
				}
			}
		}
		head.X, head.Y = box.X, box.Y
		l.Nodes[i] = box
		l.headings[i] = head
	}
}
