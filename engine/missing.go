package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/errmap"
	"github.com/motcua/motcua/engine/internal/node/directory"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// A district that does not answer must not affect the others. A query about one district reads no other, except those
// that its response mentions. A query about many districts omits those that do not answer, and names them. A change
// that needs all districts fails.

// Scope returns the logs that a query about all districts covers, sorted: those in which the caller may have a post,
// as far as their lineages answer.
func (c *call) Scope(ctx context.Context) (_ []store.District, err error) {
	if c.scoped != nil {
		return c.scoped, nil
	}
	var own []string // nil for all
	if !c.client.isOperator {
		if own, err = c.client.engine.onlyLogsOf(ctx, c.client.who); err != nil {
			return nil, err
		}
	}
	if own != nil {
		c.scoped, err = c.node.Districts.Logs(ctx, own...)
		return c.scoped, errmap.Wrap(err)
	}
	all, err := c.answeringLogs(ctx)
	if err != nil {
		return nil, err
	}
	if !c.client.isOperator {
		all, err = c.logsWithPost(ctx, all)
	}
	if err != nil {
		return nil, err
	}
	c.scoped = all
	return all, nil
}

// onlyLogsOf returns the logs of an officer's lineage, or nil if the officer may also have a post in another.
func (e *Engine) onlyLogsOf(ctx context.Context, who caller) ([]string, error) {
	home, org, err := e.districts.LineageOf(ctx, who.District)
	switch {
	case errors.Is(err, ErrNotFound):
		return []string{who.District}, nil
	case err != nil || districts.MayBeDelegate(org, who.Officer):
		return nil, err
	}
	return append([]string{home}, org.Continues()...), nil
}

// logsWithPost keeps the logs of the caller's lineage, and of the lineages that delegate to the caller. It also
// forgets the missing districts in which the caller had no post when they were last read.
func (c *call) logsWithPost(ctx context.Context, logs []store.District) ([]store.District, error) {
	e := c.client.engine
	home, org, err := e.districts.LineageOf(ctx, c.client.who.District)
	if err != nil {
		return nil, err
	}
	hasPost := func(o *register.Outline) bool {
		p := districts.DelegatedPost(c.client.who.Officer, home, org, o.Overseers)
		return o.District == home || p.IsAuditor || p.IsAdministrator
	}
	maps.DeleteFunc(c.missing, func(name string, isMissing bool) bool {
		if !isMissing {
			return false
		}
		last := e.node.Registers.LastOutline(name)
		return last != nil && !hasPost(last)
	})
	all, err := e.districts.Outlines(ctx, logs)
	districts := map[string]bool{}
	lineageOf := map[string]string{}
	for _, o := range all {
		districts[o.District] = hasPost(o)
		lineageOf[o.District] = cmp.Or(o.ContinuedBy, o.District)
	}
	return slices.DeleteFunc(logs, func(d store.District) bool { return !districts[lineageOf[d.Name]] }), err
}

// answeringLogs returns the logs of all lineages that answer, sorted, and records the other lineages as missing.
func (c *call) answeringLogs(ctx context.Context) ([]store.District, error) {
	all, err := c.node.Districts.Logs(ctx)
	missing, err := directory.Missing(err)
	if err != nil || len(missing) == 0 {
		return all, errmap.Wrap(err)
	}
	c.addMissing(missing...)
	outlines, err := c.client.engine.districts.Outlines(ctx, all)
	if err != nil {
		return nil, err
	}
	var incomplete []string // the logs of lineages that lack another log
	for _, o := range outlines {
		logs := append([]string{o.District}, o.Continues...)
		if o.ContinuedBy != "" {
			logs = append(logs, o.ContinuedBy)
		}
		if slices.ContainsFunc(logs, func(log string) bool { _, found := slices.BinarySearch(missing, log); return found }) {
			incomplete = append(incomplete, logs...)
		}
	}
	c.addMissing(incomplete...)
	return slices.DeleteFunc(all, func(d store.District) bool { return c.missing[d.Name] }), nil
}

// logsInScope returns the logs of a district's lineage, as e reads them. For "" it returns the logs of [call.Scope].
func (c *call) logsInScope(ctx context.Context, e *Engine, district string) ([]string, error) {
	if district != "" {
		return e.districts.Logs(ctx, district)
	}
	all, err := c.Scope(ctx)
	return e.districts.ExistingDistricts(ctx, districts.NamesOf(all)), err
}

// districtsInScope returns one district for each lineage in [call.Scope].
func (c *call) districtsInScope(ctx context.Context) ([]string, error) {
	all, err := c.logsInScope(ctx, c.Engine, "")
	if err != nil {
		return nil, err
	}
	return c.districts.LineagesAmong(ctx, all)
}

// answers reports whether a district that a response only mentions can be read now. If not, the district is recorded
// as missing.
func (c *call) answers(ctx context.Context, district string) bool {
	if _, known := c.missing[district]; !known {
		c.missing[district] = c.node.Districts.Reach(ctx, district) != nil
	}
	return !c.missing[district]
}

func (c *call) addMissing(districts ...string) {
	for _, name := range districts {
		c.missing[name] = true
	}
}

// MissingDistricts returns the districts that the response omits because they did not answer.
func (c *call) MissingDistricts() (doc view.Missing) {
	e := c.client.engine
	if c.projector != nil {
		c.addMissing(c.projector.Missing()...)
	}
	for _, name := range slices.Sorted(maps.Keys(c.missing)) {
		if !c.missing[name] {
			continue
		}
		if last := e.node.Registers.LastOutline(name); last == nil || last.ContinuedBy == "" {
			doc = append(doc, view.MissingDistrict{District: name, Title: e.districts.LastTitle(name).In(c.client.lang)})
		}
	}
	return doc
}

// unlessMissing returns an error if the call has left out a district.
func (c *call) unlessMissing() error {
	var names []string
	for _, m := range c.MissingDistricts() {
		names = append(names, m.District)
	}
	if len(names) == 0 {
		return nil
	}
	return errmap.MissingError(names)
}
