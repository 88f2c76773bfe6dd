package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/motcua/motcua/engine/internal/node"
	"github.com/motcua/motcua/engine/internal/register"
	"github.com/motcua/motcua/engine/internal/tenant"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// One ward's trouble stays its own. A query about one ward asks the store about no other, except
// for what its documents mention. A query about many leaves out the wards that do not answer, and
// names them. A change that needs all wards fails.

// Scope returns the logs that a query about all districts covers, sorted: those in which the caller
// may have a post, as far as their wards answer.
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
		c.scoped, err = c.node.Logs(ctx, own...)
		return c.scoped, tenant.Wrap(err)
	}
	all, err := c.answeringLogs(ctx)
	if err == nil && !c.client.isOperator {
		all, err = c.logsWithPost(ctx, all)
	}
	if err != nil {
		return nil, err
	}
	c.scoped = all
	return all, nil
}

// logsWithPost keeps the logs of the caller's ward, and of those that delegate to them. It also forgets
// the missing wards in which they had no post when those were last read.
func (c *call) logsWithPost(ctx context.Context, logs []store.District) ([]store.District, error) {
	e := c.client.engine
	home, org, err := e.registry.LineageOf(ctx, c.client.who.District)
	if err != nil {
		return nil, err
	}
	hasPost := func(o *register.Outline) bool {
		p := tenant.DelegatedPost(c.client.who.Officer, home, org, o.Overseers)
		return o.District == home || p.IsAuditor || p.IsAdministrator
	}
	maps.DeleteFunc(c.missing, func(name string, isMissing bool) bool {
		if !isMissing {
			return false
		}
		last := e.node.Districts.LastOutline(name)
		return last != nil && !hasPost(last)
	})
	all, err := e.registry.Outlines(ctx, logs)
	districts, lineageOf := map[string]bool{}, map[string]string{}
	for _, o := range all {
		districts[o.District], lineageOf[o.District] = hasPost(o), cmp.Or(o.ContinuedBy, o.District)
	}
	return slices.DeleteFunc(logs, func(d store.District) bool { return !districts[lineageOf[d.Name]] }), err
}

// answeringLogs returns the logs of all wards that answer, sorted, and notes the others as missing.
func (c *call) answeringLogs(ctx context.Context) ([]store.District, error) {
	all, err := c.node.Logs(ctx)
	missing, err := node.Missing(err)
	if err != nil || len(missing) == 0 {
		return all, tenant.Wrap(err)
	}
	c.noteMissing(missing...)
	outlines, err := c.client.engine.registry.Outlines(ctx, all)
	if err != nil {
		return nil, err
	}
	var incomplete []string // the logs of wards that lack another log
	for _, o := range outlines {
		logs := append([]string{o.District}, o.Continues...)
		if o.ContinuedBy != "" {
			logs = append(logs, o.ContinuedBy)
		}
		if slices.ContainsFunc(logs, func(log string) bool { _, found := slices.BinarySearch(missing, log); return found }) {
			incomplete = append(incomplete, logs...)
		}
	}
	c.noteMissing(incomplete...)
	return slices.DeleteFunc(all, func(d store.District) bool { return c.missing[d.Name] }), nil
}

// logsInScope is [Engine.logs] of e for a query. For "" it returns those of [call.scope].
func (c *call) logsInScope(ctx context.Context, e *Engine, district string) ([]string, error) {
	if district != "" {
		return e.registry.Logs(ctx, district)
	}
	all, err := c.Scope(ctx)
	return e.registry.ExistingDistricts(ctx, tenant.NamesOf(all)), err
}

// answers reports whether a district that a document only mentions can be read now. If not, it is
// noted as missing.
func (c *call) answers(ctx context.Context, district string) bool {
	if _, known := c.missing[district]; !known {
		c.missing[district] = c.node.Reach(ctx, district) != nil
	}
	return !c.missing[district]
}

func (c *call) noteMissing(districts ...string) {
	for _, name := range districts {
		c.missing[name] = true
	}
}

// MissingDistricts returns the wards that the answer lacks.
func (c *call) MissingDistricts() (doc view.Missing) {
	e := c.client.engine
	if c.projector != nil {
		c.noteMissing(c.projector.Missing()...)
	}
	for _, name := range slices.Sorted(maps.Keys(c.missing)) {
		if !c.missing[name] {
			continue
		}
		if last := e.node.Districts.LastOutline(name); last == nil || last.ContinuedBy == "" {
			doc = append(doc, view.MissingDistrict{District: name, Title: e.registry.LastTitle(name).In(c.client.lang)})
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
	return tenant.MissingError(names)
}

// onlyLogsOf returns the logs of an officer's ward, or nil if they may have a post in others too.
func (e *Engine) onlyLogsOf(ctx context.Context, who Identity) ([]string, error) {
	home, org, err := e.registry.LineageOf(ctx, who.District)
	switch {
	case errors.Is(err, ErrNotFound):
		return []string{who.District}, nil
	case err != nil || tenant.MayBeDelegate(org, who.Officer):
		return nil, err
	}
	return append([]string{home}, org.Continues()...), nil
}
