package register

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/internal/indicator/shipped"
	"github.com/motcua/motcua/engine/internal/journal"
)

// Parser reads the bodies of the large records. Each method returns why a body is invalid, or the zero Text.
type Parser interface {
	Calendar(body string) (*calendar.Calendar, i18n.Text)
	Framework(body string) (*finding.Framework, i18n.Text)
}

// releasedFrameworks has the SHA-256 of the JSON that each earlier release shipped, by the name of the framework. The first
// change of a framework after a release must add to it.
var releasedFrameworks = map[string][]string{
	"standard": {
		"8ecdb1621d98bcc355f9d5d36115bee657ddafba3470cfee082e097c04c3f5d7", // 0.1.0
		"ee863e42b2ccf66d64bdf8699b92aab7318dba4d7369332a39b4359edd326ea3", // 0.2.0
	},
	"general": {
		"33beadba6c84cafe4237eefacae295b6b048aae600128e0ecea0b59e49e182ea", // 0.1.0
		"fe8a6a85472871c9f5c7e8452f85aec0fc93f954d1b8ffb57dbb324af909e3c0", // 0.2.0
	},
}

// IsEditionOf reports whether a recorded framework is common, or an earlier edition of it. Anybody can record
// indicators under any name, so the name is enough only for a program's own framework, whose editions are unknown.
func IsEditionOf(recorded, common *finding.Framework) bool {
	released, isShipped := releasedFrameworks[common.Data().Name]
	if !isShipped {
		return recorded.Data().Name == common.Data().Name
	}
	return recorded.JSON() == common.JSON() || slices.Contains(released, fmt.Sprintf("%x", sha256.Sum256([]byte(recorded.JSON()))))
}

// maxPooledFrameworks is the number of different frameworks at which a Pool forgets them.
const maxPooledFrameworks = 16

// Pool is a [Parser] that remembers what it has read. Most districts have the same framework and much the same
// calendar, and reading those is most of the work of a register. The zero value is ready. It is not safe for
// concurrent use.
type Pool struct {
	calendars  calendar.Pool
	frameworks map[string]*finding.Framework // by body
}

// Calendar implements [Parser].
func (p *Pool) Calendar(body string) (_ *calendar.Calendar, reason i18n.Text) {
	c, err := p.calendars.Read(body)
	if err != nil {
		return nil, journal.Unreadable(err)
	}
	return c, reason
}

// Framework implements [Parser].
func (p *Pool) Framework(body string) (_ *finding.Framework, reason i18n.Text) {
	if f := p.frameworks[body]; f != nil {
		return f, reason
	}
	var data indicator.Data
	if err := json.Unmarshal([]byte(body), &data); err != nil {
		return nil, journal.Unreadable(err)
	}
	f, faults := buildFramework(data)
	if len(faults) > 0 {
		return nil, i18n.T("%s: %s", faults[0].Path, faults[0].Text)
	}
	if p.frameworks == nil || len(p.frameworks) == maxPooledFrameworks {
		p.frameworks = map[string]*finding.Framework{}
	}
	p.frameworks[body] = f
	return f, reason
}

// buildFramework builds a recorded framework. One of an earlier format is translated into the shipped indicators.
func buildFramework(data indicator.Data) (*finding.Framework, []indicator.Fault) {
	if data.Format != 0 {
		return finding.NewFramework(data)
	}
	name := "standard"
	if data.Name == "general" {
		name = data.Name
	}
	shipped, _ := shipped.Framework(name) // embedded: cannot fail
	return shipped.Translate(data)
}
