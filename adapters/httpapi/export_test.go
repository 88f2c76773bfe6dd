package httpapi

import "github.com/motcua/motcua/engine/auth"

// DefaultFeeds is the limit that applies if Config.Feeds is zero.
const DefaultFeeds = defaultFeeds

// RightsOf returns the right that each operation requires, by operation id.
func RightsOf() map[string]auth.Operation {
	all := map[string]auth.Operation{}
	for _, o := range operations {
		all[o.id] = o.right
	}
	return all
}
