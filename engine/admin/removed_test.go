package admin_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	. "github.com/motcua/motcua/engine/internal/testcity"
)

func TestErrorForRemovedRoleSaysWhatToDelete(t *testing.T) {
	c := VirtualCity(t)
	_, err := c.TryLoad(strings.Replace(WardWithMail, "roles: [", "roles: [list_keeper, ", 1), admin.LoadOptions{})

	const want = "the role «list_keeper» was removed together with stored external cases; delete it here"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("LoadDistricts: got %v, want %q", err, want)
	}
}
