package batch

import (
	"context"

	"github.com/motcua/motcua/engine/store"
)

// Searcher combines a district's concurrent searches into one read. It suits searches that nearly always find nothing.
// It is safe for concurrent use.
type Searcher struct {
	batcher doer[string, bool]
}

// NewSearcher returns a Searcher that reads from s.
func NewSearcher(s store.PrivateValues) *Searcher {
	call := func(ctx context.Context, jobs []*job[string, bool], _ bool) error {
		texts := make([]string, len(jobs))
		for i, j := range jobs {
			texts[i] = j.request
		}
		found, err := s.SearchAny(ctx, jobs[0].district, texts, 1)
		for _, j := range jobs {
			j.result = len(found) > 0
		}
		return err
	}
	return &Searcher{&batcher[string, bool]{maxBatch: maxLoaded, maxWorkers: 2, minBacklog: minBacklog, call: call}}
}

// MayFind returns false only if [store.PrivateValues.Search] finds no case of district for text. A true result may be
// due to another search of the same batch.
func (s *Searcher) MayFind(ctx context.Context, district, text string) (bool, error) {
	return s.batcher.do(ctx, district, text)
}
