package snapshot

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/domain/configlog"
	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/internal/convert/errmap"
	"github.com/motcua/motcua/engine/internal/runtime/directory"
	"github.com/motcua/motcua/engine/internal/service/districtconfig"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// An unreachable district must not affect the others:
//
//   - A query about one district reads no other districts, except those that its response mentions.
//   - A query about many districts omits the unreachable ones, and names them in the response.
//   - A change that needs all districts fails.

// VisibleLogs returns the districts to search when a query names none, sorted by id. The server's operator gets all
// districts. An officer gets their own district, any district that has made them its auditor or administrator, and the
// districts merged into these.
//
// For the operator, auditors and administrators, unreachable districts are omitted, and are recorded for
// [Snapshot.MissingDistricts].
func (s *Snapshot) VisibleLogs(ctx context.Context) ([]store.District, error) {
	if s.scoped != nil { // already computed during this call
		return s.scoped, nil
	}

	// Most officers have access only to their own district and those merged with it, so avoid reading any others. The
	// operator has access everywhere, and needs no check.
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
	if !s.IsOperator { // the caller may be an auditor or administrator elsewhere, which only the other districts record
		logs, err = s.logsWithPost(ctx, logs)
		if err != nil {
			return nil, err
		}
	}

	s.scoped = logs
	return logs, nil
}

// onlyLogsOf returns all the districts to which an ordinary officer has access: their own, and the districts merged
// with it. This saves reading every district to look for the officer's permissions.
//
// It returns nil for an auditor or administrator, because any other district may have granted them access too.
func (s *Source) onlyLogsOf(ctx context.Context, who Caller) ([]string, error) {
	home, org, err := s.Districts.LineageOf(ctx, who.District)
	if errors.Is(err, errs.ErrNotFound) { // an officer of an unknown district has no access elsewhere
		return []string{who.District}, nil
	}
	if err != nil {
		return nil, err
	}

	if districtconfig.MayBeDelegate(org, who.Officer) {
		return nil, nil
	}
	return append([]string{home}, org.Continues()...), nil
}

// logsWithPost filters a list of districts in place, keeping those in which the calling officer has a position. These
// are the officer's own district, any district that has made them its auditor or administrator, and the districts
// merged into these.
//
// It also removes from s.missing the unreachable districts in which the officer is known to have no position.
func (s *Snapshot) logsWithPost(ctx context.Context, logs []store.District) ([]store.District, error) {
	home, org, err := s.Today.Districts.LineageOf(ctx, s.Who.District)
	if err != nil {
		return nil, err
	}
	// Only auditors and administrators can have a position outside their own district.
	hasPost := func(meta *configlog.Metadata) bool {
		post := districtconfig.DelegatedPost(s.Who.Officer, home, org, meta.Overseers)
		return meta.District == home || post.IsAuditor || post.IsAdministrator
	}

	// The response names the unreachable districts, but the caller need not hear about districts that are not theirs.
	// Keep a district that this engine has never read, because it may be theirs.
	maps.DeleteFunc(s.missing, func(name string, isMissing bool) bool {
		if !isMissing { // the entry only caches that the district is reachable
			return false
		}
		last := s.Today.Node.ConfigLogs.LastMetadata(name)
		return last != nil && !hasPost(last)
	})

	metadata, err := s.Today.Districts.ListMetadata(ctx, logs)
	if err != nil {
		return nil, err
	}

	// For a district that was merged into another, the caller's position in that other district counts.
	hasPostIn := map[string]bool{}
	lineageOf := map[string]string{}
	for _, meta := range metadata {
		hasPostIn[meta.District] = hasPost(meta)
		lineageOf[meta.District] = cmp.Or(meta.ContinuedBy, meta.District)
	}
	return slices.DeleteFunc(logs, func(log store.District) bool { return !hasPostIn[lineageOf[log.Name]] }), nil
}

// AnsweringLogs returns all reachable districts, sorted by id, and records the others for [Snapshot.MissingDistricts].
// Districts that have been merged are treated as a group: if one is unreachable, all of them are omitted.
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

	// If one of several merged districts is unreachable, omit the others too. Otherwise their cases would be mistaken
	// for all the cases of the combined district.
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
		// Also check the district that absorbed this one. That district gets no iteration of its own if it is
		// unreachable.
		if meta.ContinuedBy != "" {
			lineage = append(lineage, meta.ContinuedBy)
		}
		if slices.ContainsFunc(lineage, isMissing) {
			s.addMissing(lineage...)
		}
	}

	return slices.DeleteFunc(answering, func(log store.District) bool { return s.missing[log.Name] }), nil
}

// LogsInScope returns the ids of the districts whose cases a call should search. These are the given district and the
// districts merged into it. If district is "", they are all the districts to which the caller has access; see
// [Snapshot.VisibleLogs].
//
// Districts are looked up in the given Source, which may show the past or the present.
func (s *Snapshot) LogsInScope(ctx context.Context, from *Source, district string) ([]string, error) {
	if district != "" {
		return from.Districts.Logs(ctx, district)
	}

	all, err := s.VisibleLogs(ctx)
	return from.Districts.ExistingDistricts(ctx, districtconfig.NamesOf(all)), err
}

// DistrictsInScope returns the ids of the districts that a query covers by default. These are the reachable districts
// to which the caller has access; see [Snapshot.VisibleLogs]. Districts that have been merged into another are omitted.
func (s *Snapshot) DistrictsInScope(ctx context.Context) ([]string, error) {
	all, err := s.LogsInScope(ctx, s.Source, "")
	if err != nil {
		return nil, err
	}
	return s.Districts.LineagesAmong(ctx, all)
}

// Answers reports whether a district is reachable. Call it before reading a district that a response only mentions, so
// that an outage there does not fail the response. The result is cached for the rest of the call, and an unreachable
// district is recorded for [Snapshot.MissingDistricts].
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

// MissingDistricts returns the districts that the response omits because they were unreachable during this call, sorted
// by id.
func (s *Snapshot) MissingDistricts() view.Missing {
	// A query applies expired timers in memory (s.projector), and may have found more unreachable districts while doing
	// so.
	if s.projector != nil {
		s.addMissing(s.projector.Missing()...)
	}

	var doc view.Missing
	for _, name := range slices.Sorted(maps.Keys(s.missing)) {
		if !s.missing[name] { // the map also caches the districts that are known to be reachable
			continue
		}

		// If a district and the one that absorbed it are both unreachable, name only the latter. The merger is unknown
		// if this engine has never read the district (nil metadata).
		last := s.Today.Node.ConfigLogs.LastMetadata(name)
		if last != nil && s.missing[last.ContinuedBy] {
			continue
		}

		title := s.Today.Districts.LastTitle(name).In(s.Lang)
		doc = append(doc, view.MissingDistrict{District: name, Title: title})
	}
	return doc
}

// UnlessMissing returns an error that names the districts which this call has found unreachable, or nil if there are
// none. Use it when an incomplete answer would be wrong.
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
