# Shortens Markdown to at most `most` bytes, and appends `note` if anything was cut. It drops collapsed sections first (the last
# one of each model before the others), then table rows from the bottom, then any other lines from the bottom.
/^### / { folded = 0 }
/^<details>/ { unfinished = 1; rank[++n] = 2 + folded++ }
{
	if (!unfinished) rank[++n] = /^\|/
	text[n] = text[n] $0 "\n"
	size += length($0) + 1
}
/^<\/details>/ { unfinished = 0 }
END {
	for (r = 9; r >= 0; r--)
		for (i = n; i > 0 && size > most; i--)
			if (rank[i] == r) {
				size -= length(text[i])
				text[i] = ""
				left++
			}
	for (i = 1; i <= n; i++) printf "%s", text[i]
	if (left) printf "\n%s\n", note
}
