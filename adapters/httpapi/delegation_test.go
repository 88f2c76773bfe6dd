package httpapi_test

import (
	"net/http"
	"strings"
	"testing"
)

// The auditors of xa-a work in a unit of xa-b. The administrator of xa-b has no rights in xa-a, and must not gain any
// by editing that unit. The administrator of xa-a administers both wards.
func TestWardAdministratorCannotAppointAuditorOfAnotherWard(t *testing.T) {
	w := newFixture(t)
	inspected := strings.Replace(ward("xa-a", "Nguyễn Văn An"), "roles: {", `roles: {auditor: ["xa-b:lanh-dao"], `, 1)
	w.load(t, inspected)
	file := strings.Replace(ward("xa-b", "Trần An"), "[signer, administrator]", "[signer, administrator, auditor]", 1)

	w.send(t, "xa-b/chi", http.MethodPut, "/api/v1/districts/xa-b", file).expect(http.StatusForbidden)
	w.send(t, "xa-b/chi", http.MethodPut, "/api/v1/districts/xa-b?on=2027-01-15", file).expect(http.StatusForbidden)
	w.send(t, "xa-b/chi", http.MethodGet, "/api/v1/cases?district=xa-a", "").expect(http.StatusForbidden)
	w.send(t, "xa-b/chi", http.MethodDelete, "/api/v1/districts/xa-b/names/dung", "").expect(http.StatusForbidden)
	invite := func(district, officer string) response {
		return w.send(t, "", http.MethodPost, "/api/v1/invitations", `{"district": "xa-b", "officer": "`+officer+`"}`, w.sessionHeader(t, district, "chi"))
	}
	invite("xa-b", "dung").expect(http.StatusForbidden)

	invite("xa-b", "binh").expect(http.StatusOK)
	invite("xa-a", "dung").expect(http.StatusOK)
	w.send(t, "xa-b/chi", http.MethodPut, "/api/v1/districts/xa-b", ward("xa-b", "Trần Văn An")).expect(http.StatusOK)
	w.send(t, "xa-a/chi", http.MethodPut, "/api/v1/districts/xa-b", file).expect(http.StatusOK)
	w.send(t, "xa-b/chi", http.MethodGet, "/api/v1/cases?district=xa-a", "").expect(http.StatusOK)
}

func TestForbiddenDistrictFileUpdateNamesKeyThatWardMayNotChange(t *testing.T) {
	w := newFixture(t)
	for key, value := range map[string]string{"province": "tinh", "classes": "[remote]"} {
		file := ward("xa-b", "Trần Văn An") + "\n" + key + ": " + value + "\n"
		answer := w.send(t, "xa-b/chi", http.MethodPut, "/api/v1/districts/xa-b", file).expect(http.StatusForbidden)
		if !strings.Contains(answer.Body.String(), " "+key+" ") {
			t.Errorf("the refusal does not name %s: %s", key, answer.Body)
		}
	}
}
