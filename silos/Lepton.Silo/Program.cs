using Lepton.Linux;
using Lepton.Regions;
using Lepton.Silo;

// The store, logs and artifacts hold the work of all teams.
FileRights.CreatePrivately();
using var signals = new StopSignals();
return await new SiloCommand(Console.Out, Console.Error, signals.Asked).Run(args);
