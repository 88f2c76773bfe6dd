package view

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/motcua/motcua/engine"
	"github.com/motcua/motcua/engine/i18n"
)

// Verification compares databases that should hold and run the same catalogue. Call Add for
// each database, then Compare.
type Verification struct {
	Sources     []string     `json:"sources"`
	Procedures  int          `json:"procedures"` // procedures whose latest version every source holds
	Divergences []Divergence `json:"divergences"`
	// Reworded lists procedures of which one version has the same rules everywhere but differs
	// in titles, fees, legal sources or national statuses.
	Reworded []string `json:"reworded"`

	copies   map[string][]VersionCopy // by procedure
	readable []string                 // the sources that could be read
}

// Divergence is one difference between the databases. Kind is one of:
//
//   - "missing": a database lacks the latest version that another holds
//   - "rules": the same version has different rules
//   - "version": districts use different versions for new cases
//   - "unreadable": a database is corrupt
type Divergence struct {
	Kind      string        `json:"kind"`
	Procedure string        `json:"procedure"`
	Message   string        `json:"says"`
	Copies    []VersionCopy `json:"copies"`
}

// VersionCopy is a procedure version as a database holds it, or as one of its districts runs
// it.
type VersionCopy struct {
	Source   string `json:"source"`
	District string `json:"district"` // "": the database itself
	Version  int    `json:"version"`
	Identity string `json:"identity"` // "": the database lacks this version

	wording string
}

// Add adds a database, given the results of its [engine.Engine.Catalogue]. It records an
// engine.ErrCorrupt as a divergence and returns any other error.
func (v *Verification) Add(source string, all []engine.CatalogueVersion, err error) error {
	v.Sources = append(v.Sources, source)
	if errors.Is(err, engine.ErrCorrupt) {
		v.Divergences = append(v.Divergences, Divergence{Kind: "unreadable", Message: err.Error(), Copies: []VersionCopy{{Source: source}}})
		return nil
	}
	if err != nil {
		return err
	}
	v.readable = append(v.readable, source)
	if v.copies == nil {
		v.copies = map[string][]VersionCopy{}
	}
	for _, x := range all {
		v.copies[x.Name] = append(v.copies[x.Name], VersionCopy{source, "", x.Version, x.Identity, x.Wording})
		for _, r := range x.Runs {
			v.copies[x.Name] = append(v.copies[x.Name], VersionCopy{source, r.District, x.Version, x.Identity, x.Wording})
		}
	}
	return nil
}

// Compare finds the divergences between the databases that were added.
func (v *Verification) Compare(lang i18n.Lang) {
	p := Printer{Lang: lang}
	v.Reworded = []string{}
	for name, copies := range sortedByKey(v.copies) {
		wordings := map[string]string{} // by identity
		for _, c := range copies {
			if cmp.Or(wordings[c.Identity], c.wording) != c.wording {
				v.Reworded = append(v.Reworded, name)
				break
			}
			wordings[c.Identity] = c.wording
		}
		latest := slices.MaxFunc(copies, func(a, b VersionCopy) int { return cmp.Compare(a.Version, b.Version) }).Version
		var lacking []VersionCopy
		var where []string
		for _, source := range v.readable {
			if !slices.ContainsFunc(copies, func(c VersionCopy) bool { return c.Source == source && c.Version == latest }) {
				lacking, where = append(lacking, VersionCopy{Source: source, Version: latest}), append(where, source)
			}
		}
		if lacking == nil {
			v.Procedures++
		} else {
			v.Divergences = append(v.Divergences, Divergence{"missing", name,
				fmt.Sprintf(p.Say("phiên bản %d không có trong %s", "version %d is not in %s"), latest, strings.Join(where, ", ")), lacking})
		}
		check := func(kind, message string, differ func(a, b *VersionCopy) bool) {
			var differing []VersionCopy
			for i := range copies {
				if slices.ContainsFunc(copies, func(o VersionCopy) bool { return differ(&copies[i], &o) }) {
					differing = append(differing, copies[i])
				}
			}
			if differing != nil {
				v.Divergences = append(v.Divergences, Divergence{kind, name, message, differing})
			}
		}
		check("rules", p.Say("cùng một phiên bản mà quy tắc khác nhau", "one version has different rules"),
			func(a, b *VersionCopy) bool { return a.Version == b.Version && a.Identity != b.Identity })
		check("version", p.Say("các địa phương đang dùng phiên bản khác nhau", "districts give different versions to new cases"),
			func(a, b *VersionCopy) bool { return a.District != "" && b.District != "" && a.Version != b.Version })
	}
}

// Text lists each divergence with the versions involved.
func (v Verification) Text(lang i18n.Lang) string {
	p := Printer{Lang: lang}
	for _, d := range v.Divergences {
		p.Line("%s: %s", cmp.Or(d.Procedure, strings.Join(v.Sources, ", ")), d.Message)
		var rows [][]string
		for _, c := range d.Copies {
			if c.Identity == "" {
				continue
			}
			version, where := fmt.Sprintf("%s %d", p.Say("phiên bản", "version"), c.Version), c.Source+textIf(c.District != "", ": "+c.District)
			i := slices.IndexFunc(rows, func(r []string) bool { return r[0] == version && r[1] == c.Identity[:12] })
			if i < 0 {
				rows = append(rows, []string{version, c.Identity[:12], where})
				continue
			}
			rows[i][2] = truncate(rows[i][2]+", "+where, 100)
		}
		p.Table("  ", 3, rows...)
	}
	for _, name := range v.Reworded {
		p.Line("%s: %s", name, p.Say("cùng quy tắc, nhưng khác tên gọi, phí, căn cứ hoặc mã trạng thái",
			"the same rules, but other titles, fees, legal sources or national statuses"))
	}
	if len(v.Divergences) == 0 && len(v.Reworded) == 0 {
		p.Line("%s", p.Say("Giống nhau: ", "The same: ")+p.Count(v.Procedures, "thủ tục", "procedure", "procedures"))
	}
	return p.String()
}
