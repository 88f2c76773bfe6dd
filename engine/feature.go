package engine

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/districts"
	"github.com/motcua/motcua/engine/internal/node/subscription"
	"github.com/motcua/motcua/engine/internal/node/txn"
	"github.com/motcua/motcua/engine/internal/plugin"
	"github.com/motcua/motcua/engine/internal/presenter"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/view"
)

// This file is the wall between the core and its features. Package internal/feature declares what a feature
// may ask, and documents it. The exported methods of runner, in this file, implement feature.Runner.
// The exported methods of call, each in the file of its subject, implement feature.Rights and feature.Reader.

// The entry points are not methods of Engine and Client, because a call leads to the engine, and so to the rights of
// the operator. No other program can import package plugin.
func init() {
	plugin.Begin = func(ctx context.Context, client any, mode plugin.Mode) (context.Context, any, error) {
		return client.(*Client).beginForFeature(ctx, mode)
	}
	plugin.Host = func(engine any) any { return runner{engine.(*Engine)} }
}

// beginForFeature starts the kind of call that mode names.
func (c *Client) beginForFeature(ctx context.Context, mode plugin.Mode) (context.Context, *call, error) {
	switch mode {
	case plugin.Change:
		return c.beginChange(ctx)
	case plugin.UnheldChange:
		return c.beginUnheld(ctx)
	case plugin.Query:
		return c.beginQuery(ctx)
	case plugin.CaseQuery:
		return c.beginCaseQuery(ctx)
	case plugin.RegisterQuery:
		return c.beginRegisterQuery(ctx)
	}
	return c.begin(ctx)
}

// callFacts must be identical to feature.Request. Both are aliases, so that package feature can name the result of Facts.
type callFacts = struct {
	Who                   Identity
	IsOperator            bool
	Lang                  i18n.Lang
	Within                string
	IsConfined, IsRewound bool
	RewoundTo, At         time.Time
}

// Facts returns what the client asks, the engine as of the call's time, and the engine of today.
func (c *call) Facts() (facts callFacts, then, today *Engine) {
	client := c.client
	return callFacts{client.who.Identity, client.isOperator, client.lang, client.district, client.isConfined, client.isRewound(), client.at, c.now}, c.Engine, client.engine
}

// Assume makes the call describe a district as d, instead of reading it.
func (c *call) Assume(d *presenter.District) { c.described[d.Register.District] = d }

// runner is an engine as features see it. It is not [Engine] itself, which would make these methods public.
type runner struct{ e *Engine }

// Parts returns the service and the configuration of the engine.
func (r runner) Parts() (*districts.Service, *Config) { return r.e.districts, &r.e.config }

func (r runner) LoadCase(ctx context.Context, k store.Key) (txn.StoredCase, error) {
	return r.e.loadCase(ctx, k)
}

func (r runner) Numbers(ctx context.Context, keys []store.Key) (map[string]string, error) {
	return r.e.numbers(ctx, keys)
}

func (r runner) ProjectDistrict(ctx context.Context, district string) error {
	return r.e.projectDistrict(ctx, district)
}

func (r runner) AddHooks(s plugin.Hooks) { r.e.hooks = append(r.e.hooks, s) }

func (r runner) Hooks() plugin.List { return r.e.hooks }

func (r runner) Subscribe(s *subscription.Subscription) error { return r.e.subscribe(s) }

func (r runner) CallHandler(ctx context.Context, name string, d subscription.Delivery, h func(context.Context) error) error {
	return r.e.callHandler(ctx, name, d, h)
}

func (r runner) EventOf(ctx context.Context, d subscription.Delivery) (view.Event, error) {
	return r.e.eventOf(ctx, d, false)
}

func (r runner) AnnounceSubscriptions(ctx context.Context) error {
	return r.e.announceSubscriptions(ctx)
}

func (r runner) Reader(ctx context.Context, s store.Store, attachments store.Attachments) (*Engine, error) {
	config := Config{Store: s, Attachments: attachments, Now: r.e.config.Now, Log: r.e.config.Log, Skew: -1}
	if err := config.withDefaults().validate(nil); err != nil {
		return nil, err
	}
	return openUnguarded(ctx, config)
}

// Sandbox opens an engine for invented cases in a scratch store.
//
// The configuration lists what such an engine needs in order to decide as this one does. It is never a copy
// of the configuration, so a field that is added to [Config] stays out until it is listed here. Do not
// list anything that has an effect outside the scratch store, such as a sender, a callback or the log.
func (r runner) Sandbox(ctx context.Context, scratch store.Store) (*Engine, error) {
	sandbox, err := Open(ctx, Config{
		Store:           scratch,
		Procedures:      r.e.config.Procedures,
		Calendars:       r.e.config.Calendars,
		Indicators:      r.e.config.Indicators,
		Language:        r.e.config.Language,
		OperatorChannel: r.e.config.OperatorChannel,
		Random:          rand.NewChaCha8([32]byte{}), // the same commands give the same ids
	})
	if err != nil {
		return nil, err
	}
	sandbox.node.Epochs.MarkAsTrial()
	return sandbox, nil
}
