// Package method lets a test switch off methods of the exact engine, to show what each is needed for.
package method

import "context"

type key struct{}

// Without returns a context under which the named methods are not used.
func Without(ctx context.Context, names ...string) context.Context {
	off := map[string]bool{}
	for _, name := range names {
		off[name] = true
	}
	return context.WithValue(ctx, key{}, off)
}

// Off returns the set of method names that Without has switched off in ctx.
func Off(ctx context.Context) map[string]bool {
	off, _ := ctx.Value(key{}).(map[string]bool)
	return off
}
