package public

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/i18n"
)

// maxDistrictsWithOffers is the most districts whose offers the home page lists. With more, the applicant first
// chooses a district.
const maxDistrictsWithOffers = 3

// offersPage is the home page, or the page of one district. It has either Districts or Offers.
type offersPage struct {
	layout
	IsHome          bool
	HasSignInFailed bool
	CanSignIn       bool
	IsIncomplete    bool   // some districts cannot be reached now
	Search          string // what the applicant typed
	IsPartial       bool   // nothing has all the words of Search
	IsChoice        bool   // the applicant chooses among Districts, of which the search may have left none
	Districts       []applicant.District
	Offers          []districtOffers
	Pages           web.Pages // of the offers
}

// districtOffers are the offers of a district that match a search.
type districtOffers struct {
	applicant.District
	Offers []applicant.Offer
}

// showHome lists the districts or, if there are only a few, their offers.
func (req *request) showHome() error {
	all, err := req.login.Districts(req.ctx())
	if err != nil {
		return err
	}
	districts := all.Districts
	slices.SortFunc(districts, func(a, b applicant.District) int { return compareTitles(a.Title, b.Title) })

	query := req.r.URL.Query()
	page := offersPage{
		layout:          req.newLayout(req.tr("Public services"), ""),
		IsHome:          true,
		HasSignInFailed: query.Get("sign-in") == "failed",
		CanSignIn:       slices.ContainsFunc(districts, req.isApplyingOn),
		IsIncomplete:    len(all.Missing) > 0,
		Search:          query.Get("q"),
		IsChoice:        len(districts) > maxDistrictsWithOffers,
	}
	if !page.IsChoice {
		return req.renderOffers(page, districts)
	}

	page.Districts, page.IsPartial = web.Search(districts, page.Search, func(d applicant.District) web.Searchable {
		return web.Searchable{Title: d.Title}
	})
	return req.render(http.StatusOK, "offers.html", page)
}

// showDistrict lists the offers of one district.
func (req *request) showDistrict() error {
	district, err := req.district()
	if err != nil {
		return err
	}

	page := offersPage{layout: req.newLayout(district.Title, district.Title), Search: req.r.URL.Query().Get("q")}
	return req.renderOffers(page, []applicant.District{district})
}

// renderOffers shows one page of the districts' offers that match the search.
func (req *request) renderOffers(page offersPage, districts []applicant.District) error {
	type row struct {
		applicant.Offer
		district int // an index of districts
	}
	var rows []row
	for i, district := range districts {
		all, err := req.login.Offers(req.ctx(), district.District)
		if err != nil {
			return err
		}
		slices.SortFunc(all.Offers, func(a, b applicant.Offer) int { return compareTitles(a.Title, b.Title) })
		for _, offer := range all.Offers {
			rows = append(rows, row{offer, i})
		}
		page.Offers = append(page.Offers, districtOffers{District: district})
	}

	rows, page.IsPartial = web.Search(rows, page.Search, func(r row) web.Searchable {
		return web.Searchable{Title: r.Title, Code: r.Code, Sector: r.Sector}
	})
	rows, page.Pages = web.PageOf(rows, req.r.URL)

	for _, r := range rows {
		page.Offers[r.district].Offers = append(page.Offers[r.district].Offers, r.Offer)
	}
	page.Offers = slices.DeleteFunc(page.Offers, func(d districtOffers) bool { return d.Offers == nil })
	return req.render(http.StatusOK, "offers.html", page)
}

// compareTitles orders titles alphabetically, ignoring case and accents.
func compareTitles(a, b string) int { return cmp.Compare(i18n.Fold(a), i18n.Fold(b)) }

// district returns the district that the address names.
func (req *request) district() (applicant.District, error) {
	all, err := req.login.Districts(req.ctx())
	if err != nil {
		return applicant.District{}, err
	}

	id := req.r.PathValue("district")
	if i := slices.IndexFunc(all.Districts, func(d applicant.District) bool { return d.District == id }); i >= 0 {
		return all.Districts[i], nil
	}

	// The district does not exist, or cannot be reached now. The error of Offers says which.
	if _, err := req.login.Offers(req.ctx(), id); err != nil {
		return applicant.District{}, err
	}
	return applicant.District{}, errNoPage
}

// isApplyingOn reports whether both the district and the server allow applying on these pages.
func (req *request) isApplyingOn(district applicant.District) bool {
	return district.ApplyOnline && req.Login != nil
}

// offerPage says what a procedure needs, costs and takes, and where to apply for it.
type offerPage struct {
	layout
	District  applicant.District
	Offer     applicant.Offer
	ApplyURL  string // "" unless the applicant can apply on these pages
	PortalURL string // the national portal, for a Vietnamese district that takes no applications here
}

const nationalPortal = "https://dichvucong.gov.vn"

func (req *request) showOffer() error {
	page, err := req.newOfferPage()
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "offer.html", page)
}

// newOfferPage returns the page of the offer that the address names.
func (req *request) newOfferPage() (*offerPage, error) {
	district, err := req.district()
	if err != nil {
		return nil, err
	}
	offer, err := req.login.Offer(req.ctx(), district.District, req.r.PathValue("procedure"))
	if err != nil {
		return nil, err
	}

	page := &offerPage{layout: req.newLayout(offer.Title, district.Title), District: district, Offer: offer}
	// A procedure that is not Online cannot be filed by the applicants themselves, and its page sends them to the desk.
	// Where applying is off altogether, a district in Viet Nam refers them to the national portal.
	isOn := req.isApplyingOn(district)
	if isOn && offer.Online {
		page.ApplyURL = offerURL(district.District, offer.Procedure) + "/apply"
	}
	if !isOn && offer.IsVietnamese {
		page.PortalURL = nationalPortal
	}
	return page, nil
}
