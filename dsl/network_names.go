package dsl

import (
	"slices"
	"strconv"

	"nines/model"
)

// nameLinksApart renames the links and partitions that have the name of another one in the same target, because results
// identify them by name. The first keeps its name, such as "a - b". One in a later network becomes "wan.a - b", and a
// second one in the same network "a - b: 2".
func (b *builder) nameLinksApart() {
	byNetwork := b.linksAndPartitions()
	isAmbiguous := b.ambiguousNames(byNetwork)
	firstNetwork := map[string]int{}
	counts := map[string]int{}
	for network, parts := range byNetwork {
		for _, part := range parts {
			p := &b.sys.Parts[part]
			if !isAmbiguous[p.Name] {
				continue
			}
			name := model.Name{Declared: p.Name}
			if first, isTaken := firstNetwork[p.Name]; !isTaken {
				firstNetwork[p.Name] = network
			} else if first != network {
				name.Declared = b.sys.Networks[network].Name + "." + p.Name
			}
			counts[name.Declared]++
			if count := counts[name.Declared]; count > 1 {
				name.Label = strconv.Itoa(count)
			}
			p.Name = name.String()
		}
	}
}

// linksAndPartitions returns their parts, by network.
func (b *builder) linksAndPartitions() [][]int {
	parts := make([][]int, len(b.sys.Networks))
	for i, n := range b.sys.Networks {
		for _, link := range n.Links {
			parts[i] = append(parts[i], b.sys.Nodes[link.Leaf].Part)
		}
		for _, cut := range n.Partitions {
			parts[i] = append(parts[i], cut.Part)
		}
	}
	return parts
}

// ambiguousNames returns the names that mean several of the given parts in some target.
func (b *builder) ambiguousNames(byNetwork [][]int) map[string]bool {
	nameOf := map[int]string{}
	isAmbiguous := map[string]bool{}
	for _, part := range slices.Concat(byNetwork...) {
		nameOf[part] = b.sys.Parts[part].Name
		isAmbiguous[nameOf[part]] = false
	}
	if allDiffer := len(isAmbiguous) == len(nameOf); allDiffer {
		return nil
	}
	for _, t := range b.sys.Targets {
		isSeen := map[string]bool{}
		for _, part := range b.sys.Relevant([]model.Target{t}) {
			if name, isGiven := nameOf[part]; isGiven {
				isAmbiguous[name] = isAmbiguous[name] || isSeen[name]
				isSeen[name] = true
			}
		}
	}
	return isAmbiguous
}
