package query

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/motcua/motcua/engine/auth"
	"github.com/motcua/motcua/engine/domain/checkpoint"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/apicall/listing"
	"github.com/motcua/motcua/engine/internal/apicall/snapshot"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/logtree"
	"github.com/motcua/motcua/engine/internal/runtime/overlay"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// withCheckpointedBounds returns a copy of s in which UpTo is filled in from s.Checkpoints. A checkpoint records the
// size and hash of a district's log at some time. Setting UpTo to that size limits the random sample to the entries
// that the checkpoint covers.
func withCheckpointedBounds(s view.Sampling) *view.Sampling {
	upTo := map[string]int64{}
	maps.Copy(upTo, s.UpTo)
	for _, checkpointed := range s.Checkpoints {
		upTo[checkpointed.District] = checkpointed.Log.N
	}
	s.UpTo = upTo
	return &s
}

// checkSample validates a query that asks for a random sample of cases. An auditor must be able to reproduce the
// sample, so checkSample returns ErrInvalid for options that would prevent this, such as a missing seed.
//
// A sample that is pinned to a log position (UpTo) must not filter on data that can still change, such as a case's
// state. A query about a past time is exempt.
func (c reader) checkSample(query *view.Query) error {
	if query.Report.Sample.Size < 1 || query.Report.Sample.Seed == "" {
		return errs.New(errs.ErrInvalid, "to draw a random sample of cases, give both a size and a seed")
	}

	isSearch := query.Text != "" || query.Mine != "" || query.IDs != nil
	hasOrderOrPage := query.Order != "" || query.After != ""
	if isSearch || hasOrderOrPage {
		return errs.New(errs.ErrInvalid, "a random sample cannot be combined with sorting, paging or a search")
	}

	isCheckpointed := len(query.Report.Sample.UpTo) > 0
	if isCheckpointed && !c.IsPast && filtersByChangingData(query) {
		return errs.New(errs.ErrInvalid, "a sample drawn at a checkpoint cannot use this filter, because the matching cases can change after the checkpoint").
			WithHint("query the cases as they were at a time before the checkpoint")
	}
	return nil
}

// filtersByChangingData reports whether a query filters on something that can change during a case's life, such as its
// state or assigned officer. Repeating such a query later may select different cases, so a random sample drawn from it
// would not be reproducible.
func filtersByChangingData(query *view.Query) bool {
	byState := query.State != "" || len(query.Report.States) > 0 || query.Outcome != ""
	byStatus := query.Open || query.Ended || query.AnyOverdue || query.Suspended
	byWait := query.Report.WaitsFor != "" || query.Report.OtherWaits || query.Report.Agency != ""
	byAssignee := query.Unit != "" || query.Officer != "" || query.Report.Unassigned || byWait
	byTime := query.EarliestDue != view.TimeRange{} || query.Changed != view.TimeRange{}
	if byState || byStatus || byAssignee || byTime {
		return true
	}
	return query.Looping || listing.AsksForFigure(query)
}

// candidate is a case that is eligible for a random sample. Its rank is a hash of the sample's seed and the case
// number. The sample consists of the candidates with the lowest ranks.
type candidate struct {
	store.Key
	rank [sha256.Size]byte
}

// candidateOf gives a case its pseudo-random rank for a sample. The rank is a hash of only the seed and the case
// number, so that anybody can reproduce the sample.
func candidateOf(sampling *view.Sampling, item listing.Item) candidate {
	return candidate{Key: item.Key(), rank: sha256.Sum256([]byte(sampling.Seed + "\n" + item.View.Number))}
}

// draw selects a reproducible random sample of the cases that match a query, as specified by query.Report.Sample. It
// returns the selected cases, and the seed and log positions that are needed to repeat the selection. It overwrites the
// query's Limit and Report.Sample.
func (c reader) draw(ctx context.Context, district string, query *view.Query) ([]listing.Item, *view.Sample, error) {
	query.Report.Sample = withCheckpointedBounds(*query.Report.Sample)
	if err := c.checkSample(query); err != nil {
		return nil, nil, err
	}
	bounds, err := c.sampleBounds(ctx, district, query.Report.Sample.UpTo)
	if err != nil {
		return nil, nil, err
	}

	// Every matching case must be eligible, so ignore the page limit.
	query.Limit = 0
	var candidates []candidate
	if len(query.Report.Sample.UpTo) == 0 {
		// The caller gave no checkpoint or log positions, so use the current state of the cases.
		candidates, err = c.listedCandidates(ctx, district, query, bounds)
	} else {
		candidates, err = c.checkpointedCandidates(ctx, *query, bounds)
	}
	if err != nil {
		return nil, nil, err
	}

	// A list may omit an unreachable district. A sample must fail instead, or it could not be reproduced.
	if err := c.UnlessMissing(); err != nil {
		return nil, nil, err
	}

	// A candidate's rank is a hash of the seed and the case number. Cases in different districts can have the same
	// number, so break ties by district.
	slices.SortFunc(candidates, func(a, b candidate) int {
		return cmp.Or(bytes.Compare(a.rank[:], b.rank[:]), cmp.Compare(a.District, b.District))
	})
	doc := &view.Sample{Seed: query.Report.Sample.Seed, UpTo: bounds, Among: len(candidates)}
	page, err := c.loadDrawn(ctx, query, candidates[:min(len(candidates), query.Report.Sample.Size)])
	if err != nil {
		return nil, nil, err
	}
	return page, doc, nil
}

// listedCandidates returns the cases that are eligible for a random sample, by running the query on the current state
// of the cases. It is used unless the caller asks for a sample from a fixed, earlier part of the log.
//
// The map gives the last log position to consider in each district. Cases that were opened after that position are
// excluded.
func (c reader) listedCandidates(
	ctx context.Context, district string, query *view.Query, bounds map[string]int64,
) ([]candidate, error) {
	var candidates []candidate
	err := c.List.All(ctx, district, query, func(item listing.Item) bool {
		candidates = append(candidates, candidateOf(query.Report.Sample, item))
		return true
	})
	if err != nil {
		return nil, err
	}

	// The response states the bounds, so that the sample can be repeated. A case that was opened since the bounds were
	// read lies outside them, so exclude it.
	later, err := c.openedAfter(ctx, bounds)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(candidates, func(l candidate) bool { return bounds[l.District] == 0 || later[l.Key] }), nil
}

// checkpointedCandidates returns the cases that are eligible for an auditor's random sample, using only a fixed first
// part of each district's log. The map gives the number of log entries to use in each district. Cases are rebuilt from
// these entries alone, and then matched against the query.
//
// It ignores the stored summaries of cases, because the server's operator could edit them to influence the sample. It
// must therefore read every entry within the bounds. Unlike most queries, it gets slower as the log grows.
func (c reader) checkpointedCandidates(
	ctx context.Context, query view.Query, bounds map[string]int64,
) ([]candidate, error) {
	var candidates []candidate
	for _, log := range slices.Sorted(maps.Keys(bounds)) {
		lengths, err := c.checkpointedCases(ctx, log, bounds[log], query.Report.Sample.Checkpoints)
		if err != nil {
			return nil, err
		}
		ctx, checkpointed, err := c.overJournals(ctx, lengths)
		if err != nil {
			return nil, err
		}

		var ids []string
		for key := range lengths {
			ids = append(ids, key.Case.String())
		}
		slices.Sort(ids) // only to make the reads deterministic; draw sorts the candidates

		// List.All also returns the cases of merged districts. Skip them, because the outer loop visits each district
		// separately.
		addCandidate := func(item listing.Item) bool {
			if item.Key().District == log {
				candidates = append(candidates, candidateOf(query.Report.Sample, item))
			}
			return true
		}
		for chunk := range slices.Chunk(ids, snapshot.PageSize) {
			query.IDs = chunk
			if err := checkpointed.List.All(ctx, log, &query, addCandidate); err != nil {
				return nil, err
			}
		}
		// Fail if a district was unreachable. The caller's own check covers only c, and not this second reader.
		if err := checkpointed.UnlessMissing(); err != nil {
			return nil, err
		}
	}
	return candidates, nil
}

// checkpointedCases reads the first entries of a district's log, and returns how many of them belong to each case. It
// takes the district's name and the number of entries to read.
//
// A checkpoint is a hash of the log that was saved earlier. If one of the given checkpoints covers exactly these
// entries, checkpointedCases verifies them against it. It returns ErrConflict if a hash differs, or if the log has too
// few entries.
func (c reader) checkpointedCases(
	ctx context.Context, log string, size int64, checkpoints []checkpoint.Body,
) (map[store.Key]int64, error) {
	stored := c.Today.Store // a checkpoint covers the stored log, whatever time the query is about
	lengths, tree, err := logtree.CasesUpTo(ctx, stored, log, size)
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	agrees := tree.N == size
	for _, checkpointed := range checkpoints {
		// Skip a checkpoint of another district or log length, because its hash is not comparable.
		if checkpointed.District != log || checkpointed.Log.N != size {
			continue
		}
		then, err := logtree.ReadTrees(ctx, stored, store.District{Name: log, ConfigLog: checkpointed.ConfigLog.N})
		if err != nil {
			return nil, errmap.Wrap(err)
		}
		if tree != checkpointed.Log || then.ConfigLog != checkpointed.ConfigLog {
			agrees = false
		}
	}

	if !agrees {
		return nil, errs.New(errs.ErrConflict, "the log of district “%s” does not match the checkpoint", log).
			WithHint("audit the database against the checkpoints")
	}
	return lengths, nil
}

// overJournals returns a new reader for the same caller. The new reader rebuilds the given cases from their journals,
// instead of trusting their stored summaries. Random samples use it so that nobody can influence them by editing a
// summary.
//
// The map says how many journal entries to use for each case.
func (c reader) overJournals(ctx context.Context, lengths map[store.Key]int64) (context.Context, reader, error) {
	journals := overlay.NewOverlay(c.Today.Store, c.At, false)
	for k, length := range lengths {
		journals.EndAt(k, length)
	}
	ctx, begun, err := apicall.BeginOver(ctx, c.Scope, journals)
	return ctx, reader{begun}, err
}

// loadDrawn loads the cases that were selected for a random sample, ready for listing. Each case is rebuilt from its
// complete journal, and not taken from a stored summary.
func (c reader) loadDrawn(ctx context.Context, query *view.Query, drawn []candidate) ([]listing.Item, error) {
	lengths := map[store.Key]int64{}
	keys := make([]store.Key, len(drawn))
	for i := range drawn {
		keys[i] = drawn[i].Key
		lengths[drawn[i].Key] = math.MaxInt64
	}

	ctx, folded, err := c.overJournals(ctx, lengths)
	if err != nil {
		return nil, err
	}
	page, err := folded.List.Load(ctx, keys)
	if err != nil {
		return nil, err
	}
	return page, folded.completePage(ctx, query, page)
}

// sampleBounds decides how much of each district's log a random sample of cases covers. It returns the last log
// position to use, keyed by district.
//
// If upTo is empty, each log is used up to its end. To repeat an earlier sample, pass that sample's positions in upTo.
// Only the districts in that map are then used.
//
// The district parameter selects one district together with any that were merged into it; "" selects all. A district is
// omitted if the caller may not list its cases.
func (c reader) sampleBounds(ctx context.Context, district string, upTo map[string]int64) (map[string]int64, error) {
	logs, err := c.LogsInScope(ctx, c.Source, district)
	if err != nil {
		return nil, err
	}
	logs, err = c.Rights.Allowed(ctx, auth.OpCaseList, logs)
	if err != nil {
		return nil, err
	}

	written, err := c.Store.Districts(ctx, logs...) // gives the length of each log
	if err != nil {
		return nil, errmap.Wrap(err)
	}

	bounds := map[string]int64{}
	for _, log := range written {
		if !slices.Contains(logs, log.Name) {
			continue // the store returns every district if it is given no names
		}
		position, isNamed := upTo[log.Name]
		switch {
		case len(upTo) == 0:
			bounds[log.Name] = log.Log
		case position < 0 || position > log.Log:
			message := i18n.T("the log of “%s” has %d entries, and none at position %s",
				log.Name, log.Log, strconv.FormatInt(position, 10))
			return nil, &errs.Error{Kind: errs.ErrInvalid, Message: message}
		case isNamed:
			bounds[log.Name] = position
		}
	}

	if len(bounds) == 0 && len(upTo) > 0 {
		return nil, errs.New(errs.ErrInvalid, "the checkpoint does not belong to any of the requested districts")
	}
	return bounds, nil
}

// openedAfter returns the set of cases that were opened after a given point. The positions map gives that point for
// each district, as a position in the district's log of entries.
func (c reader) openedAfter(ctx context.Context, positions map[string]int64) (map[store.Key]bool, error) {
	later := map[store.Key]bool{}
	for log, position := range positions {
		for rec, err := range c.Store.Log(ctx, log, position) {
			if err != nil {
				return nil, errmap.Wrap(err)
			}
			if rec.Seq == 1 {
				later[store.Key{District: log, Case: rec.Case}] = true
			}
		}
	}
	return later, nil
}
