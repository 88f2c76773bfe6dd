package districts

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/motcua/motcua/engine/errs"
	"github.com/motcua/motcua/engine/i18n"
	"github.com/motcua/motcua/engine/internal/configlog"
	"github.com/motcua/motcua/engine/internal/errmap"
)

// checkCodeAndTitle keeps a district from posing as another. It returns ErrDenied if a valid file takes an office code
// that another lineage has ever had, or the title of another lineage of its province, unless the author administers
// that lineage too. What the file leaves as it is passes, so that a duplicate which was allowed once blocks no later
// change.
func (o *organisations) checkCodeAndTitle(file *checkedFile) error {
	if !file.opts.IsAlone { // the author administers every district
		return nil
	}

	// A file need not give a code, and its case numbers then begin with the district's id. before is nil for a new
	// district. Titles are compared only within a province, so there is nothing to check without one.
	title := cmp.Or(file.Title, i18n.Verbatim(file.District))
	hasNewCode := file.Code != "" && (file.before == nil || file.Code != file.before.Code())
	hasNewTitle := file.Province != "" && title != o.service.DistrictTitle(o.ctx, file.District)
	if !hasNewCode && !hasNewTitle { // this spares most loads a read of all districts
		return nil
	}

	// Continued districts are read too, because their cases keep their numbers.
	logs, err := o.service.Node.Districts.Logs(o.ctx)
	if err != nil {
		return errmap.Wrap(err)
	}
	all, err := o.service.ListMetadata(o.ctx, logs)
	if err != nil {
		return err
	}

	lineage := append(o.allContinued(file.File), file.District)
	home, officer := o.author(file.File, file.opts.By)
	for _, other := range all {
		takesCode := hasNewCode && hasHadCode(other, file.Code)
		// A district that has been merged into another is not listed among the lineages, so its title is free.
		isNeighbour := other.Province == file.Province && other.ContinuedBy == ""
		takesTitle := hasNewTitle && isNeighbour && looksAlike(title, other.Title)
		if !takesCode && !takesTitle {
			continue
		}
		if slices.Contains(lineage, other.District) || o.administers(home, officer, other.District) {
			continue
		}
		if o.err != nil { // a right that could not be read is not a missing right
			return errmap.Wrap(o.err)
		}

		message := i18n.T("another district of the province has the title «%v»", other.Title)
		if takesCode {
			message = i18n.T("the office code «%s» belongs to another district", file.Code)
		}
		hint := i18n.T("choose another, or ask an administrator of both districts to load the file")
		return &errs.Error{Kind: errs.ErrDenied, Message: message, Hint: hint}
	}
	return errmap.Wrap(o.err)
}

// hasHadCode reports whether the case numbers of a district may begin with a code. The codes are folded, because the
// look-up of a receipt ignores case and punctuation.
func hasHadCode(district *configlog.Metadata, code string) bool {
	return slices.ContainsFunc(district.Codes, func(own string) bool { return i18n.Fold(own) == i18n.Fold(code) })
}

// looksAlike reports whether two titles have the same letters and digits in some language.
func looksAlike(a, b i18n.Text) bool {
	return lettersOf(a.In(i18n.VI)) == lettersOf(b.In(i18n.VI)) || lettersOf(a.In(i18n.EN)) == lettersOf(b.In(i18n.EN))
}

// lettersOf returns the letters and digits of a title, in lower case. Unlike [i18n.Fold] it keeps accents, because Tân
// An and Tân Ân are different places.
func lettersOf(title string) string {
	keep := func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return unicode.ToLower(r)
		}
		return -1
	}
	return strings.Map(keep, norm.NFKC.String(title))
}
