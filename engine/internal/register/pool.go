package register

import (
	"encoding/json"

	"github.com/motcua/motcua/engine/calendar"
	"github.com/motcua/motcua/engine/finding"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/indicator"
	"github.com/motcua/motcua/engine/internal/journal"
)

// Parser reads the bodies of the large records. Each method returns why a body is invalid, or the zero Text.
type Parser interface {
	Calendar(body string) (*calendar.Calendar, i18n.Text)
	Framework(body string) (*finding.Framework, i18n.Text)
}

// IsEditionOf reports whether a recorded framework is an edition of common. Anybody can record indicators under any
// name, so the name is enough only for a program's own framework, whose editions are unknown.
//
// A shipped framework has one edition so far. The first change to it after a release must make this function accept
// the released edition too, or an audit would list every district that still has it.
func IsEditionOf(recorded, common *finding.Framework) bool {
	name := common.Data().Name
	if name == "standard" || name == "general" { // the shipped ones
		return recorded.JSON() == common.JSON()
	}
	return recorded.Data().Name == name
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
	cal, err := p.calendars.Read(body)
	if err != nil {
		return nil, journal.Unreadable(err)
	}
	return cal, i18n.Text{}
}

// Framework implements [Parser]. Equal bodies share one parsed framework. A full pool of frameworks is emptied, which
// bounds its memory.
func (p *Pool) Framework(body string) (_ *finding.Framework, reason i18n.Text) {
	if pooled := p.frameworks[body]; pooled != nil {
		return pooled, i18n.Text{}
	}

	var data indicator.Data
	if err := json.Unmarshal([]byte(body), &data); err != nil {
		return nil, journal.Unreadable(err)
	}
	framework, faults := finding.NewFramework(data)
	if len(faults) > 0 {
		return nil, i18n.T("%s: %s", faults[0].Path, faults[0].Text)
	}

	if p.frameworks == nil || len(p.frameworks) == maxPooledFrameworks {
		p.frameworks = map[string]*finding.Framework{}
	}
	p.frameworks[body] = framework
	return framework, i18n.Text{}
}
