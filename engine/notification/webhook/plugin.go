package webhook

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/plugin"
)

// Plugin makes an engine post to webhooks. Add it to the Plugins of [engine.Config]. It is immutable, so several
// engines may share one.
type Plugin struct{ config Config }

// New returns a plugin with the given configuration.
func New(config Config) *Plugin { return &Plugin{config} }

// Attach implements [engine.Plugin]. It writes nothing, and never fails.
func (p *Plugin) Attach(_ context.Context, e *engine.Engine) error {
	if p.config.Sender != nil {
		poster := &poster{core.Unwrap(e), p.config.Sender}
		poster.AddHooks(plugin.Hooks{Scan: poster.scan, CheckWebhook: p.config.Sender.Check})
	}
	return nil
}

// Config configures the plugin.
type Config struct {
	// Sender posts to the webhooks of all districts. If it is nil, this engine posts nothing, and leaves that to other
	// engines on the same store.
	Sender Sender
}

// Sender posts to webhooks. It must be safe for concurrent use. Package adapters/httppost has an implementation.
type Sender interface {
	// Check returns an error if the Sender will refuse an address, as far as it can tell without connecting.
	// [Client.Add] and [Client.Change] call it.
	Check(url string) error
	// Send signs a JSON body with the secret, and makes one attempt to post it. id is the same in every attempt for an
	// event. ctx ends after the engine's HandlerTimeout. The error has the effect that [engine.Engine.On] describes, and
	// is stored, logged and shown to administrators.
	Send(ctx context.Context, url, secret, id string, body []byte) error
}
