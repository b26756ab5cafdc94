using Lepton.Model;

namespace Lepton.Scheduling.StateMachines.Regions;

/// <summary>A grain tells its own region why the store cannot be written; null: it can again.</summary>
internal sealed record StoreChanged(string? Trouble) : Message;
