package webhook

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/apicall"
	"github.com/motcua/motcua/engine/internal/service/plugin"
)

// Plugin makes an engine post journal entries to webhooks. Create it with [New], and add it to the Plugins field of
// [engine.Config]. A Plugin is immutable, so several engines may share one.
type Plugin struct{ config Config }

// New returns a plugin with the given configuration.
func New(config Config) *Plugin { return &Plugin{config} }

// Attach implements [engine.Plugin]. If the plugin has a [Sender], Attach sets up the engine to post to the stored
// webhooks. It writes nothing to the store, and always returns nil.
func (p *Plugin) Attach(_ context.Context, e *engine.Engine) error {
	if p.config.Sender != nil {
		poster := &poster{apicall.Unwrap(e), p.config.Sender}
		poster.AddHooks(plugin.Hooks{Scan: poster.scan, CheckWebhook: p.config.Sender.Check})
	}
	return nil
}

// Config configures the webhook [Plugin].
type Config struct {
	// Sender posts to the webhooks of all districts. If it is nil, this engine leaves the posting to other engines on
	// the same store.
	Sender Sender
}

// Sender makes the HTTP requests to webhooks. It must be safe for concurrent use. Package adapters/httppost provides an
// implementation.
type Sender interface {
	// Check returns an error if the Sender can tell, without connecting, that it would refuse to post to url.
	// [Client.Add] and [Client.Change] call Check to validate a new URL.
	Check(url string) error
	// Send signs a JSON body with each of secrets, and makes one attempt to post it to url. The id parameter identifies
	// the event, and is the same in every attempt. The context is cancelled after the engine's HandlerTimeout.
	//
	// An error has the same effect as an error from a handler; see [engine.Engine.On]. The error is stored, logged and
	// shown to administrators.
	Send(ctx context.Context, url string, secrets []string, id string, body []byte) error
}
