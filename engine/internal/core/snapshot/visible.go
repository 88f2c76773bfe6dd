package snapshot

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// A district that does not answer must not affect the others. A query about one district reads no other, except those
// that its response mentions. A query about many districts omits those that do not answer, and names them. A change
// that needs all districts fails.

// VisibleLogs returns the logs that a query about all districts covers, sorted: those in which the caller may have a
// post. For the operator, and for an officer who may be a delegate, it omits the lineages that do not answer.
func (s *Snapshot) VisibleLogs(ctx context.Context) ([]store.District, error) {
	if s.scoped != nil { // this call has worked the scope out already
		return s.scoped, nil
	}

	// Most officers can have a post only in their own lineage. For them no other district is read. The operator has
	// every right everywhere, and so is spared both tests of posts.
	if !s.IsOperator {
		own, err := s.Today.onlyLogsOf(ctx, s.Who)
		if err != nil {
			return nil, err
		}
		if own != nil {
			s.scoped, err = s.Node.Districts.Logs(ctx, own...)
			return s.scoped, errmap.Wrap(err)
		}
	}

	logs, err := s.AnsweringLogs(ctx)
	if err != nil {
		return nil, err
	}
	if !s.IsOperator { // the caller may be a delegate, and only the other districts' registers say where
		logs, err = s.logsWithPost(ctx, logs)
		if err != nil {
			return nil, err
		}
	}

	s.scoped = logs
	return logs, nil
}

// onlyLogsOf returns the logs of an officer's lineage, or nil if the officer may also have a post in another.
func (s *Source) onlyLogsOf(ctx context.Context, who Caller) ([]string, error) {
	home, org, err := s.Districts.LineageOf(ctx, who.District)
	if errors.Is(err, errs.ErrNotFound) { // an officer of an unknown district has no post elsewhere
		return []string{who.District}, nil
	}
	if err != nil {
		return nil, err
	}

	if districts.MayBeDelegate(org, who.Officer) {
		return nil, nil
	}
	return append([]string{home}, org.Continues()...), nil
}

// logsWithPost keeps the logs of the caller's lineage, and of the lineages that delegate to the caller. It also
// removes from s.missing the districts in which the caller had no post when they were last read.
func (s *Snapshot) logsWithPost(ctx context.Context, logs []store.District) ([]store.District, error) {
	home, org, err := s.Today.Districts.LineageOf(ctx, s.Who.District)
	if err != nil {
		return nil, err
	}
	// Only the roles of auditor and administrator can be delegated to another lineage.
	hasPost := func(meta *configlog.Metadata) bool {
		post := districts.DelegatedPost(s.Who.Officer, home, org, meta.Overseers)
		return meta.District == home || post.IsAuditor || post.IsAdministrator
	}

	// The response names the missing districts, and a delegate need not be told of those that are not theirs. One whose
	// register this node has not read stays, because it may be theirs.
	maps.DeleteFunc(s.missing, func(name string, isMissing bool) bool {
		if !isMissing { // the entry only remembers that the district answers, which saves asking it again
			return false
		}
		last := s.Today.Node.ConfigLogs.LastMetadata(name)
		return last != nil && !hasPost(last)
	})

	metadata, err := s.Today.Districts.ListMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}

	// The post in a log is the post in the district that now continues it.
	hasPostIn := map[string]bool{}
	lineageOf := map[string]string{}
	for _, meta := range metadata {
		hasPostIn[meta.District] = hasPost(meta)
		lineageOf[meta.District] = cmp.Or(meta.ContinuedBy, meta.District)
	}
	return slices.DeleteFunc(logs, func(log store.District) bool { return !hasPostIn[lineageOf[log.Name]] }), nil
}

// AnsweringLogs returns the logs of all lineages that answer, sorted, and records the other lineages as missing.
func (s *Snapshot) AnsweringLogs(ctx context.Context) ([]store.District, error) {
	answering, err := s.Node.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil {
		return nil, errmap.Wrap(err)
	}
	if len(missing) == 0 {
		return answering, nil
	}
	s.addMissing(missing...)

	// A lineage that lacks one of its logs is omitted as a whole, because the rest would pass for all of its cases.
	metadata, err := s.Today.Districts.ListMetadata(ctx, answering)
	if err != nil {
		return nil, err
	}
	isMissing := func(log string) bool {
		_, found := slices.BinarySearch(missing, log)
		return found
	}
	for _, meta := range metadata {
		lineage := append([]string{meta.District}, meta.Continues...)
		// If the continuing district is the missing one, only the metadata of its predecessors shows the lineage.
		if meta.ContinuedBy != "" {
			lineage = append(lineage, meta.ContinuedBy)
		}
		if slices.ContainsFunc(lineage, isMissing) {
			s.addMissing(lineage...)
		}
	}

	return slices.DeleteFunc(answering, func(log store.District) bool { return s.missing[log.Name] }), nil
}

// LogsInScope returns the logs of a district's lineage, as from reads them. For "" it returns the logs of
// [Snapshot.VisibleLogs].
func (s *Snapshot) LogsInScope(ctx context.Context, from *Source, district string) ([]string, error) {
	if district != "" {
		return from.Districts.Logs(ctx, district)
	}

	all, err := s.VisibleLogs(ctx)
	return from.Districts.ExistingDistricts(ctx, districts.NamesOf(all)), err
}

// DistrictsInScope returns one district for each lineage in [Snapshot.VisibleLogs].
func (s *Snapshot) DistrictsInScope(ctx context.Context) ([]string, error) {
	all, err := s.LogsInScope(ctx, s.Source, "")
	if err != nil {
		return nil, err
	}
	return s.Districts.LineagesAmong(ctx, all)
}

// Answers reports whether a district that a response only mentions can be read now. If not, the district is recorded
// as missing.
func (s *Snapshot) Answers(ctx context.Context, district string) bool {
	if _, known := s.missing[district]; !known {
		s.missing[district] = s.Node.Districts.Reach(ctx, district) != nil
	}
	return !s.missing[district]
}

func (s *Snapshot) addMissing(districts ...string) {
	for _, name := range districts {
		s.missing[name] = true
	}
}

// MissingDistricts returns the districts that the response omits because they did not answer.
func (s *Snapshot) MissingDistricts() view.Missing {
	// Bringing cases up to the query's time may also have met districts that do not answer. Only Project sets a
	// projector.
	if s.projector != nil {
		s.addMissing(s.projector.Missing()...)
	}

	var doc view.Missing
	for _, name := range slices.Sorted(maps.Keys(s.missing)) {
		if !s.missing[name] { // the map also remembers the districts that are known to answer
			continue
		}

		// Where AnsweringLogs has recorded a whole lineage, it is enough to name the district that continues the
		// others. last is nil if this node has not read the district, which is then named in any event.
		last := s.Today.Node.ConfigLogs.LastMetadata(name)
		if last != nil && s.missing[last.ContinuedBy] {
			continue
		}

		title := s.Today.Districts.LastTitle(name).In(s.Lang)
		doc = append(doc, view.MissingDistrict{District: name, Title: title})
	}
	return doc
}

// UnlessMissing returns an error if the call has left out a district.
func (s *Snapshot) UnlessMissing() error {
	var names []string
	for _, missing := range s.MissingDistricts() {
		names = append(names, missing.District)
	}

	if len(names) == 0 {
		return nil
	}
	return errmap.MissingError(names)
}
