package memory

import (
	"testing"

	"github.com/motcua/motcua/engine/enginetest/testenv"
	"github.com/motcua/motcua/engine/store"
	"github.com/motcua/motcua/engine/store/storetest"
)

func init() { testenv.FixProperties(20) }

func TestStorePassesConformanceSuite(t *testing.T) {
	storetest.Run(t, func(t testing.TB, virtual bool) store.Store {
		return New(Config{Virtual: virtual})
	}, storetest.Capabilities{})
}

func TestAttachmentsPassConformanceChecks(t *testing.T) { storetest.RunAttachments(t, &Attachments{}) }
