namespace Lepton.Scheduling.StateMachines.Regions.State;

/// <summary>The most that a class of the folder <c>Gates</c> sees.</summary>
internal interface IGatesView : IFailureView, IClaimView, ICopyView, IRoutingView, INotesView;

/// <summary>The most that a class of the folder <c>Orders</c> sees.</summary>
internal interface IOrdersView : IGatesView, IMoveView;

/// <summary>The most that a class of the folder <c>Searches</c> sees.</summary>
internal interface ISearchesView : IGatesView, ISpeedView;

/// <summary>The most that a class of the folder <c>Committing</c> sees.</summary>
internal interface ICommittingView : IMoveView, INotesView;

/// <summary>The most that a class of the folder <c>Contact</c> sees.</summary>
internal interface IContactView : ISpeedView, IFailureView, IClaimView, ICopyView;

/// <summary>The most that a class of the folders <c>Planning</c> and <c>Spot</c> sees.</summary>
internal interface IPlanningView : ISearchesView, IMoveView;

/// <summary>The most that a class of the folder <c>Moving</c> sees.</summary>
internal interface IMovingView : IGatesView, ISpeedView, IMoveView;

/// <summary>The most that a class of the folder <c>Pools</c> sees.</summary>
internal interface IPoolsView : IGatesView, ISpeedView;

/// <summary>The most that a class of the folder <c>Intake</c> sees.</summary>
internal interface IIntakeView : ISpeedView, IFailureView, IClaimView, ICopyView, IRoutingView, IMoveView, INotesView;

/// <summary>The most that a class of the folder <c>Answers</c> sees.</summary>
internal interface IAnswersView : IPlanningView;

/// <summary>The most that a class of the folder <c>Balancing</c> sees.</summary>
internal interface IBalancingView : ISpeedView, IRoutingView, IMoveView;
