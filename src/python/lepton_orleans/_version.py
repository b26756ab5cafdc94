"""The version, which is that of the other packages of Lepton."""

VERSION = "0.7.0"
