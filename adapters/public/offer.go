package public

import (
	"net/http"
	"slices"

	"github.com/motcua/motcua/adapters/internal/web"
	"github.com/motcua/motcua/engine/applicant"
	"github.com/motcua/motcua/engine/view/alphabet"
)

// maxDistrictsWithOffers is the largest number of districts for which the home page lists procedures directly. If there
// are more districts, the applicant must first choose one.
const maxDistrictsWithOffers = 3

// offersPage is the template data for the home page and for a district's page. It lists either Districts to choose
// from, or Offers: the procedures that the public can apply for.
type offersPage struct {
	layout
	IsHome          bool
	HasSignInFailed bool
	CanSignIn       bool
	IsIncomplete    bool   // some districts cannot be reached now
	Search          string // the text in the search box
	IsPartial       bool   // nothing matches all the words of Search, so the nearest matches are shown
	IsChoice        bool   // the page is a list of districts, even if that list is empty
	Districts       []applicant.District
	Offers          []districtOffers
	Pages           web.Pages // the pagination of Offers
}

// districtOffers groups the procedures that one district offers to the public, as listed on one page of search results.
type districtOffers struct {
	applicant.District
	Offers []applicant.Offer
}

// showHome serves the home page, which lists the districts for the applicant to choose from. If there are only a few
// districts, it lists their procedures directly. The query parameter "q" filters either list.
func (req *request) showHome() error {
	all, err := req.login.Districts(req.ctx())
	if err != nil {
		return err
	}
	districts := all.Districts
	alphabet.Sort(req.lang, districts, func(d applicant.District) string { return d.Title })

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

// showDistrict serves a district's page, which lists the procedures that the public can apply for there.
func (req *request) showDistrict() error {
	district, err := req.district()
	if err != nil {
		return err
	}

	page := offersPage{layout: req.newLayout(district.Title, district.Title), Search: req.r.URL.Query().Get("q")}
	return req.renderOffers(page, []applicant.District{district})
}

// renderOffers responds with a list of offers: the procedures that the public can apply for in the given districts. The
// list is filtered by page.Search, paginated, and grouped by district.
func (req *request) renderOffers(page offersPage, districts []applicant.District) error {
	type row struct {
		applicant.Offer
		district int // an index into districts
	}
	var rows []row
	for i, district := range districts {
		all, err := req.login.Offers(req.ctx(), district.District)
		if err != nil {
			return err
		}
		alphabet.Sort(req.lang, all.Offers, func(o applicant.Offer) string { return o.Title })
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

// district returns the district whose id is in the request's URL. It returns ErrNotFound if there is no such district.
func (req *request) district() (applicant.District, error) {
	all, err := req.login.Districts(req.ctx())
	if err != nil {
		return applicant.District{}, err
	}

	id := req.r.PathValue("district")
	if i := slices.IndexFunc(all.Districts, func(d applicant.District) bool { return d.District == id }); i >= 0 {
		return all.Districts[i], nil
	}

	// The district either does not exist or cannot be reached now. Call Offers only to get the error that says which.
	if _, err := req.login.Offers(req.ctx(), id); err != nil {
		return applicant.District{}, err
	}
	return applicant.District{}, errNoPage
}

// isApplyingOn reports whether online applications are enabled for a district. The district must allow them, and the
// server must have a way for applicants to sign in.
func (req *request) isApplyingOn(district applicant.District) bool {
	return district.ApplyOnline && req.Login != nil
}

// offerPage is the template data for the page that describes one procedure to the public: the required documents, the
// fee, the processing time, and where to apply.
type offerPage struct {
	layout
	District  applicant.District
	Offer     applicant.Offer
	ApplyURL  string // the application form; "" if the applicant cannot apply on this site
	PortalURL string // the national portal; set only for a Vietnamese district that takes no applications here
}

const nationalPortal = "https://dichvucong.gov.vn"

func (req *request) showOffer() error {
	page, err := req.newOfferPage()
	if err != nil {
		return err
	}
	return req.render(http.StatusOK, "offer.html", page)
}

// newOfferPage looks up the district and the procedure in the request's URL. It returns the template data for the page
// that describes the procedure and says where to apply.
func (req *request) newOfferPage() (*offerPage, error) {
	district, err := req.district()
	if err != nil {
		return nil, err
	}
	offer, err := req.login.Offer(req.ctx(), district.District, req.r.PathValue("procedure"))
	if err != nil {
		return nil, err
	}
	for i := range offer.Documents {
		if document := &offer.Documents[i]; !document.Required {
			document.Title = web.TrimIfAny(document.Title)
		}
	}

	page := &offerPage{layout: req.newLayout(offer.Title, district.Title), District: district, Offer: offer}
	// Link to the application form if both the district and the procedure allow online applications. If a Vietnamese
	// district takes none on this site, link to the national portal instead. With neither link, the page sends
	// applicants to the desk.
	isOn := req.isApplyingOn(district)
	if isOn && offer.Online {
		page.ApplyURL = offerURL(district.District, offer.Procedure) + "/apply"
	}
	if !isOn && offer.IsVietnamese {
		page.PortalURL = nationalPortal
	}
	return page, nil
}
