using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.GrainDirectory;
using Orleans.Providers;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Hosting;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace RaftOrleans;

/// <summary>Keeps what Orleans stores about grains in Raft groups: states, reminders, and where a grain is active.</summary>
public static class RaftProviderExtensions
{
    /// <summary>Adds grain storage in Raft groups. Grains use it by its name.</summary>
    /// <param name="name">The name, which is part of the groups' names: letters, digits, <c>-</c>, <c>_</c> or <c>.</c></param>
    /// <param name="configure">Changes the options.</param>
    /// <exception cref="OrleansConfigurationException">The name or an option is not allowed.</exception>
    public static ISiloBuilder AddRaftGrainStorage(this ISiloBuilder silo, string name, Action<RaftGrainStorageOptions>? configure = null)
    {
        RaftGrainStorageOptions options = new();
        configure?.Invoke(options);
        StorageLayout layout = new(name, $"{ProviderNames.StoragePrefix}{name}-", Math.Clamp(options.Groups, 1, 64));
        silo.RequireOneSize(layout);
        silo.AddProviderGroups($"grain storage '{name}'", options, [.. layout.InOrderOfCreation]);
        silo.Services.AddSingleton(layout);
        silo.Services.TryAddSingleton<OwnMembership>();
        if (TransactionGuard.IsNeeded)
        {
            silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, TransactionGuard>());
        }

        if (JournalGuard.IsNeeded)
        {
            silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, JournalGuard>());
        }

        Array.ForEach(layout.Groups, group => silo.Services.AddSingleton(new LimitedGroup(group, IsTyped: false, options.QuotaOfGroup)));
        silo.Services.AddTransient<IConfigurationValidator>(services => new StorageCircleValidator(
            name, services.GetRequiredService<IOptions<RaftGrainsOptions>>()));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<ISiloPart, SerializerWarmUp>());
        if (!silo.Services.Any(static service => service.ServiceType == typeof(ClearedStatesWatch)))
        {
            SiloWorker.Add<ClearedStatesWatch>(silo.Services);
            SiloWorker.Add<MarkWatch>(silo.Services);
            silo.Services.AddSingleton<DefaultFormat>().AddSingleton<IConfigureGrainContextProvider, MigratedStates>();
        }

        AskedProvider asked = new AskedProvider(typeof(IGrainStorage), name, $"grain storage '{name}'", "AddMemoryGrainStorage").AddTo(silo.Services);
        silo.WarnUnlessExactly(name, ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, asked);
        silo.WarnOfUnused(asked, name, options, nameof(AddRaftGrainStorage));
        SiloStart.Of(silo.Services, silo.Configuration).LateWarnings
            .Add(services => UnusedOptions.FindForeign(silo.Services, services, name));
        silo.Services.AddGrainStorage<IGrainStorage>(name, (services, _) =>
            asked.Created(options.OpenStorage(layout, new StorageSerializers(silo.Services, services).Open(name, options), services)));
        return silo;
    }

    /// <summary>Adds grain storage in Raft groups for all grains that name no other storage.</summary>
    /// <inheritdoc cref="AddRaftGrainStorage" path="/param"/>
    public static ISiloBuilder AddRaftGrainStorageAsDefault(this ISiloBuilder silo, Action<RaftGrainStorageOptions>? configure = null) =>
        silo.AddRaftGrainStorage(ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME, configure);

    /// <summary>Keeps the reminders of grains in a Raft group.</summary>
    /// <param name="configure">Changes the options.</param>
    /// <exception cref="OrleansConfigurationException">An option is not allowed.</exception>
    public static ISiloBuilder UseRaftReminders(this ISiloBuilder silo, Action<RaftProviderOptions>? configure = null)
    {
        const string group = ProviderNames.RemindersGroup;
        RaftProviderOptions options = new();
        configure?.Invoke(options);
        silo.AddProviderGroups("reminders", options, group);
        silo.AddReminders().Services.TryAddEnumerable(ServiceDescriptor.Singleton<IHeldData, ReplacedReminders>());
        AskedProvider asked = new AskedProvider(typeof(IReminderTable), null, "reminder table", "UseInMemoryReminderService").AddTo(silo.Services);
        silo.WarnOfUnused(asked, Options.DefaultName, options, nameof(UseRaftReminders));
        silo.Services.AddSingleton<IReminderTable>(services => asked.Created(new GroupReminders(
            options.Open(group, services),
            () => services.GetRequiredService<StartStages>().WhenCreated(group)
                .WaitAsync(services.GetRequiredService<StoppingClients>().Token))));
        return silo;
    }

    /// <summary>
    /// Adds a grain directory in a Raft group. A grain type with <c>[GrainDirectory("name")]</c> has one activation, also while the network
    /// is split.
    /// </summary>
    /// <param name="name">The name, which is part of the group's name: letters, digits, <c>-</c>, <c>_</c> or <c>.</c></param>
    /// <param name="configure">Changes the options.</param>
    /// <exception cref="OrleansConfigurationException">The name or an option is not allowed.</exception>
    public static ISiloBuilder AddRaftGrainDirectory(this ISiloBuilder silo, string name, Action<RaftGrainDirectoryOptions>? configure = null)
    {
        string group = ProviderNames.DirectoryPrefix + name;
        RaftGrainDirectoryOptions options = new();
        configure?.Invoke(options);
        silo.AddProviderGroups($"grain directory '{name}'", options, group);
        silo.Services.AddKeyedSingleton(
            name, (services, _) => new SiloLeases(group, options, services));
        silo.Services.AddSingleton(services => services.GetRequiredKeyedService<SiloLeases>(name));
        silo.Services.AddSingleton<ISiloPart>(services => services.GetRequiredKeyedService<SiloLeases>(name));
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IIncomingGrainCallFilter, LeaseGuard>());
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IGrainDirectoryResolver, OwnGrains>());
        if (!silo.Services.Any(static service => service.ServiceType == typeof(LeavingSilos)))
        {
            SiloWorker.Add<LeavingSilos>(silo.Services);
        }

        AskedProvider asked = new AskedProvider(typeof(IGrainDirectory), name, $"grain directory '{name}'", "AddDistributedGrainDirectory").AddTo(silo.Services);
        silo.WarnUnlessExactly(name, GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, asked);
        silo.WarnOfUnused(asked, name, options, nameof(AddRaftGrainDirectory));

        // Orleans makes the directory before it can make what the group needs.
        silo.Services.AddGrainDirectory(name, (services, _) => asked.Created(new GroupGrainDirectory(
            new Lazy<SiloLeases>(() => services.GetRequiredKeyedService<SiloLeases>(name)))));
        return silo;
    }

    /// <summary>Adds a grain directory in a Raft group for all grains that name no other directory.</summary>
    /// <inheritdoc cref="AddRaftGrainDirectory" path="/param"/>
    public static ISiloBuilder AddRaftGrainDirectoryAsDefault(this ISiloBuilder silo, Action<RaftGrainDirectoryOptions>? configure = null) =>
        silo.AddRaftGrainDirectory(GrainDirectoryAttribute.DEFAULT_GRAIN_DIRECTORY, configure);

    private static GroupDocuments Open(this RaftProviderOptions options, string group, IServiceProvider services, long? quota = null)
    {
        ClientOptions client = options.Client with { Searches = services.GetRequiredKeyedService<SearchBudget>(GroupClients.Providers) };
        return new(GroupClients.ForProvider(services, group, services.GetRequiredService<UnsavedGrains>().Follow(group, client)), quota);
    }

    private static DocumentGrainStorage OpenStorage(
        this RaftGrainStorageOptions options, StorageLayout layout, StateSerializer states, IServiceProvider services)
    {
        GroupDocuments[] groups = [.. layout.Groups.Select(group => options.Open(group, services, options.QuotaOfGroup))];
        Array.ForEach(groups, group => services.GetRequiredService<MarkWatch>().Add(states, group));
        layout.States = states;
        layout.Documents = new StorageGroups(layout.Name, groups, options.Raft.MaxCommandBytes - StorageGroups.CommandOverhead)
        {
            Cleared = [.. groups.Select(services.GetRequiredService<ClearedStatesWatch>().Add)],
            Logger = services.GetRequiredService<ILogger<LargeStateLog>>(),
        };
        return new DocumentGrainStorage(layout.Documents, states, services.GetRequiredService<IActivatorProvider>(), StorageGroups.NameOf)
        {
            DeletesOnClear = options.DeleteStateOnClear,
            Filter = services.GetService<PlainStateFilter>(),
            Fence = new ActivationFence(
                services.GetRequiredService<IGrainContextAccessor>(),
                () => services.GetRequiredService<OwnMembership>().RequireAsync(),
                services.GetClock(),
                services.GetRequiredService<ILogger<ActivationFence>>()),
        };
    }

    /// <summary>The silo would create the groups of both, and then fit neither number.</summary>
    private static void RequireOneSize(this ISiloBuilder silo, StorageLayout layout)
    {
        StorageLayout? other = silo.Services.Select(static service => service.ImplementationInstance).OfType<StorageLayout>()
            .FirstOrDefault(one => one.Name == layout.Name && one.Groups.Length != layout.Groups.Length);
        if (other is not null)
        {
            throw new OrleansConfigurationException(
                $"grain storage '{layout.Name}' is added twice, with Groups of {other.Groups.Length} and {layout.Groups.Length};"
                + $" add it either in code or in the section Orleans:GrainStorage:{layout.Name}, and set Groups there");
        }
    }

    private static void WarnUnlessExactly(this ISiloBuilder silo, string name, string forAll, AskedProvider asked)
    {
        if (name != forAll && name.Equals(forAll, StringComparison.OrdinalIgnoreCase))
        {
            SiloStart.Of(silo.Services, silo.Configuration).Warnings.Add($"Only grains that name the {asked.What} use it; the name for all grains is '{forAll}'");
        }
    }

    private static void WarnOfUnused<TOptions>(this ISiloBuilder silo, AskedProvider asked, string name, TOptions used, string call)
        where TOptions : RaftProviderOptions, new() =>
        SiloStart.Of(silo.Services, silo.Configuration).LateWarnings
            .Add(services => UnusedOptions.FindOwn(services, asked.What, name, used, call));

    /// <summary>Lets the silos make the groups of a provider.</summary>
    private static void AddProviderGroups(this ISiloBuilder silo, string provider, RaftProviderOptions options, params string[] groups)
    {
        List<string> errors = [.. options.Validate(), .. options.Describe(groups[0]).Validate()];
        if (errors.Count > 0)
        {
            throw new OrleansConfigurationException($"{provider}: {Diagnostic.All(errors)}");
        }

        SiloStart.Wish(silo, static wishes => wishes with { Provider = true });
        foreach (string group in groups)
        {
            silo.Services.AddRaftGroup(options.Describe(group)).AddSingleton(new RequiredMachine(group, StateMachineRegistry.Documents));
        }
    }
}
