package webhook

import (
	"context"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/internal/core"
	"github.com/motcua/motcua/engine/internal/hook"
)

// Sender posts to webhooks. Package adapters/httppost has one.
type Sender interface {
	// Check returns why an address will not be reached, if that is known without trying.
	Check(url string) error
	// Send signs a JSON body and posts it once. id is the same at every attempt. The error is shown to
	// administrators and logged.
	Send(ctx context.Context, url, secret, id string, body []byte) error
}

// Config configures the plugin.
type Config struct {
	// Sender posts to the webhooks of all districts while the engine runs. If it is nil, this engine posts
	// nothing, and leaves that to other engines on the same store.
	Sender Sender
}

// Plugin makes an engine post to webhooks. Put it into engine.Config.Plugins. It is immutable, so several
// engines may share one.
type Plugin struct{ config Config }

// New returns the plugin.
func New(config Config) *Plugin { return &Plugin{config} }

// Attach implements [engine.Plugin]. It writes nothing, and never fails.
func (p *Plugin) Attach(_ context.Context, e *engine.Engine) error {
	if p.config.Sender != nil {
		poster := &poster{core.HostOf(e), p.config.Sender}
		poster.AddHooks(hook.Set{Scan: poster.scan})
	}
	return nil
}
