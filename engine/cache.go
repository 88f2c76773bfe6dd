package engine

import (
	"github.com/motcua/motcua/engine/internal/cache"
	"github.com/motcua/motcua/engine/internal/describe"
	"github.com/motcua/motcua/engine/procedure"
)

// caches are shared by an engine and those that serve its queries. A new epoch clears them all.
type caches struct {
	secrets   *cache.Cache[string, []byte] // by district
	labels    *cache.Cache[*procedure.Machine, *describe.Labels]
	results   *cache.Cache[string, *wardResults] // by ward
	districts *cache.Cache[districtKey, *cachedDistrict]
}

func newCaches(g *cache.Group) *caches {
	return &caches{
		secrets:   cache.New[string, []byte](g),
		labels:    cache.New[*procedure.Machine, *describe.Labels](g),
		results:   cache.New[string, *wardResults](g),
		districts: cache.New[districtKey, *cachedDistrict](g),
	}
}
