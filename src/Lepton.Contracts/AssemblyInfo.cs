using Lepton.Model;
using Orleans.Serialization.Configuration;

[assembly: TypeManifestProvider(typeof(ManifestFilter<OrleansCodeGen.LeptonContracts.Metadata_LeptonContracts>))]
