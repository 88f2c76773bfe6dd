package admin_test

import (
	"strings"
	"testing"

	"github.com/motcua/motcua/engine/admin"
	. "github.com/motcua/motcua/engine/internal/test/testcity"
)

func TestDistrictFileWithObsoleteRoleIsRejectedWithAdviceToDeleteRole(t *testing.T) {
	c := VirtualCity(t)
	_, err := c.TryLoad(strings.Replace(WardWithMail, "roles: [", "roles: [list_keeper, ", 1), admin.LoadOptions{})

	const want = "the role “list_keeper” is obsolete, because motcua no longer stores cases from other systems; delete the role from this file"
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("LoadDistricts: got %v, want %q", err, want)
	}
}
