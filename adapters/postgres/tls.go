package postgres

import (
	"cmp"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"

	"github.com/lib/pq"

	"github.com/motcua/motcua/engine/i18n"
)

// libpqSetting is a connection parameter of libpq, the library behind psql, with its environment variable.
type libpqSetting struct{ parameter, variable string }

// tlsSettings are the settings that completeTLS takes from the environment if the URL lacks them. The driver would miss
// the last two, because it looks for them under other names.
var tlsSettings = []libpqSetting{
	{"sslmode", "PGSSLMODE"},
	{"sslrootcert", "PGSSLROOTCERT"},
	{"ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION"},
	{"ssl_max_protocol_version", "PGSSLMAXPROTOCOLVERSION"},
}

// unsupportedSettings are the settings that the driver does not implement. It would pass such a parameter on to the
// server, and so send the password without the protection that the parameter asks for.
var unsupportedSettings = []libpqSetting{
	{"channel_binding", "PGCHANNELBINDING"},
	{"gssdelegation", "PGGSSDELEGATION"},
	{"gssencmode", "PGGSSENCMODE"},
	{"gsslib", "PGGSSLIB"},
	{"krbsrvname", "PGKRBSRVNAME"},
	{"require_auth", "PGREQUIREAUTH"},
	{"requirepeer", "PGREQUIREPEER"},
	{"requiressl", "PGREQUIRESSL"},
	{"sslcertmode", "PGSSLCERTMODE"},
	{"sslcompression", "PGSSLCOMPRESSION"},
	{"sslcrl", "PGSSLCRL"},
	{"sslcrldir", "PGSSLCRLDIR"},
}

var sslModes = []string{"disable", "allow", "prefer", "require", "verify-ca", "verify-full"}

// completeTLS adds the parameters of TLS to a URL's params, so that the connection is at least as safe as one that psql
// makes with the same settings. It returns an [i18n.Error] if the driver cannot provide that.
//
// As in psql, the URL overrides the environment. If neither sets sslmode, the mode is verify-full if the connection
// crosses a network. It is also verify-full if a root certificate is named, because a local port may be a tunnel to
// another machine. Otherwise it is prefer, which is psql's default.
func completeTLS(params url.Values, crossesNetwork bool) error {
	if err := checkSupported(params); err != nil {
		return err
	}
	if err := checkService(params); err != nil {
		return err
	}

	for _, setting := range tlsSettings {
		if value := os.Getenv(setting.variable); value != "" && !params.Has(setting.parameter) {
			params.Set(setting.parameter, value)
		}
	}
	hasRoot := params.Get("sslrootcert") != ""
	mode := "prefer"
	if crossesNetwork || hasRoot {
		mode = "verify-full"
	}
	mode = cmp.Or(params.Get("sslmode"), mode)
	params.Set("sslmode", mode)

	switch {
	case !slices.Contains(sslModes, mode) && mode == os.Getenv("PGSSLMODE"):
		return i18n.NewError("PGSSLMODE must be disable, allow, prefer, require, verify-ca or verify-full")
	// The driver would trust every public authority, and so accept a certificate for anybody's host name.
	case mode == "verify-ca" && !hasRoot && !hasLibpqFile("root.crt"):
		return i18n.NewError("sslmode verify-ca needs the certificate of your authority; name its file in sslrootcert or PGSSLROOTCERT")
	case mode != "disable" && hasLibpqFile("root.crl"):
		return i18n.NewError("motcua cannot check the revoked certificates in %s; run it as a user without that file", libpqFile("root.crl"))
	}
	return nil
}

// checkSupported returns an error that names the first of the unsupportedSettings in params or in the environment.
func checkSupported(params url.Values) error {
	for _, setting := range unsupportedSettings {
		if params.Has(setting.parameter) {
			return i18n.NewError("motcua does not support the parameter %s; remove it from the URL", setting.parameter)
		}
		if _, isSet := os.LookupEnv(setting.variable); isSet {
			return i18n.NewError("motcua does not support the environment variable %s; unset it", setting.variable)
		}
	}
	return nil
}

// checkService returns an error if a connection service file (pg_service.conf) contradicts the URL's sslmode or
// sslrootcert. In psql the URL prevails, but in the driver the file does.
func checkService(params url.Values) error {
	if cmp.Or(params.Get("service"), os.Getenv("PGSERVICE")) == "" {
		return nil
	}
	config, err := pq.NewConfig("postgres:///?" + params.Encode())
	if err != nil {
		return err
	}

	for name, used := range map[string]string{"sslmode": string(config.SSLMode), "sslrootcert": config.SSLRootCert} {
		if params.Has(name) && params.Get(name) != used {
			return i18n.NewError("the URL and the connection service disagree about %s; set it in only one of them", name)
		}
	}
	return nil
}

// libpqFile returns the path at which libpq looks by default for the named file, such as "root.crt".
func libpqFile(name string) string {
	if runtime.GOOS == "windows" {
		return filepath.Join(os.Getenv("APPDATA"), "postgresql", name)
	}
	return filepath.Join(os.Getenv("HOME"), ".postgresql", name)
}

func hasLibpqFile(name string) bool {
	_, err := os.Stat(libpqFile(name))
	return err == nil
}
