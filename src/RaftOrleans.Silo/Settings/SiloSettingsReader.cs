using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftOrleans.Silo;

/// <summary>Reads all settings, and checks what several of them say together. One exception names everything that is wrong.</summary>
internal static class SiloSettingsReader
{
    private const string CertificatePath = "Http:Certificate:Path";
    private const string CertificateKeyPath = "Http:Certificate:KeyPath";

    public static SiloSettings Read(IConfigurationRoot raw, string? file)
    {
        SettingsReader reader = new(raw);
        SiloSettings settings = Read(reader, raw, file);
        return reader.Errors.Count == 0 ? settings : throw new SettingsException(reader.Errors);
    }

    /// <summary>The keys that the host or the library reads. Of a list, only the place 0 is among them.</summary>
    public static IReadOnlySet<string> KnownKeys()
    {
        IConfigurationRoot none = new ConfigurationBuilder().Build();
        SettingsReader reader = new(none);
        Read(reader, none, file: null);
        return reader.Known;
    }

    private static SiloSettings Read(SettingsReader reader, IConfigurationRoot raw, string? file)
    {
        SiloSettings settings = reader.Read(new SiloSettings { File = file, Raw = raw });
        settings.Raft = ReadRaft(reader);
        settings.Groups = ReadGroups(reader, settings.Raft with { Variant = LoadVariant(reader, settings) });
        settings = LibrarySettings.Read(reader, raw, settings);
        settings.Http.Certificate.Loaded = ReadCertificate(reader, settings.Http.Certificate);
        reader.Pass(SettingKeys.Orleans, SettingKeys.Logging, SettingKeys.ConnectionStrings);
        CheckLogLevels(reader, raw);
        CheckHttp(reader, settings.Http);
        CheckPorts(reader, settings);
        if (settings.World == WorldKind.Simulated && raw.Find(SettingKeys.StorageProvider) is { Subject: "--data" })
        {
            reader.Errors.Add("the simulated world keeps no files; leave out --data, or use --world orleans");
        }
        else if (settings is { World: WorldKind.Simulated, Storage.Provider: not StorageSettings.Memory })
        {
            string others = settings.Storage.IsFile ? "files are" : "grain storage is";
            reader.Refuse(SettingKeys.StorageProvider, $"Memory in the simulated world, whose disks are simulated; {others} for the Orleans world");
        }

        if (settings is { World: not WorldKind.Simulated, Node: not null })
        {
            reader.Refuse(SettingKeys.Node, "unset outside the simulated world; add --world simulated");
        }

        reader.RefuseUnknown();
        return settings;
    }

    private static RaftOptions ReadRaft(SettingsReader reader)
    {
        int errors = reader.Errors.Count;
        RaftOptions options = reader.Read(new RaftOptions(), "Raft");

        // Ranges depend on each other: with the default in place of a malformed value, another setting would get the blame.
        bool isRead = reader.Errors.Count == errors;
        foreach (string error in isRead ? options.Validate() : [])
        {
            // An option is to blame if the error goes with its default.
            IEnumerable<GroupOption> causes = GroupOptions.Describe(RaftOptions.Default)
                .Where(usual => !GroupOptions.With(options, usual.Name, usual.Value).Validate().Contains(error));
            reader.Report($"Raft:{error}", causes.Select(static option => $"Raft:{option.Name}"));
        }

        return options;
    }

    /// <returns>The variant of the first groups, or null.</returns>
    private static string? LoadVariant(SettingsReader reader, SiloSettings settings)
    {
        string? variant = KnownVariants.Read(settings.Variant);
        try
        {
            if (settings.Variants is { } file)
            {
                VariantFiles.Load(file, Console.Error);
            }

            if (KnownVariants.WhyNot(variant) is { } absent)
            {
                reader.Report(absent, SettingKeys.Variant);
            }
        }
        catch (LabException failure)
        {
            reader.Report(failure.Message, SettingKeys.Variants);
        }

        if (variant is not null && settings.Node is not null)
        {
            reader.Refuse(SettingKeys.Variant, "unset with your own node, because a variant changes the built-in one");
        }

        return variant;
    }

    private static List<GroupSpecification> ReadGroups(SettingsReader reader, RaftOptions options)
    {
        if (reader.IsEmptyList(SettingKeys.Groups))
        {
            reader.Refuse(SettingKeys.Groups, "at least one group");
        }

        List<GroupSpecification> groups = [];
        foreach (int place in reader.Places(SettingKeys.Groups).DefaultIfEmpty(0))
        {
            string key = string.Create(CultureInfo.InvariantCulture, $"{SettingKeys.Groups}:{place}");
            GroupSettings wanted = reader.Read(new GroupSettings(), key);
            string[] machines = [.. HostStateMachines.Registry.Names];
            string? machine = Array.Find(machines, name => name.Equals(wanted.StateMachine, StringComparison.OrdinalIgnoreCase));
            if (machine is null)
            {
                reader.Refuse($"{key}:StateMachine", SettingFormat.List(machines));
            }

            GroupSpecification group = new()
            {
                Name = wanted.Name ?? (place == 0 ? RaftApiOptions.DefaultGroup : ""),
                Nodes = wanted.Nodes,
                StateMachine = machine ?? StateMachineRegistry.KeyValue,
                NumberedNodes = wanted.NumberedNodes,
            };
            group.Validate().ToList().ForEach(error => reader.Report($"{key}: {error}", $"{key}:Name", $"{key}:Nodes"));
            if (groups.Exists(other => other.Name == group.Name))
            {
                reader.Refuse($"{key}:Name", "a name that no other group has");
            }

            groups.Add(group with { Options = options });
        }

        return groups;
    }

    /// <summary>.NET would name only the value.</summary>
    private static void CheckLogLevels(SettingsReader reader, IConfigurationRoot raw)
    {
        foreach (IConfigurationSection level in raw.GetSection(SettingKeys.LogLevels).GetChildren())
        {
            if (level.Value is { Length: > 0 } name && !Enum.TryParse(name, ignoreCase: true, out LogLevel _))
            {
                reader.Refuse(level.Path, SettingFormat.List(Enum.GetNames<LogLevel>()));
            }
        }
    }

    private static void CheckHttp(SettingsReader reader, HttpSettings http)
    {
        if (!IPAddress.IsLoopback(http.Address) && http.Token is null)
        {
            reader.Refuse(
                SettingKeys.Address,
                $"127.0.0.1, ::1 or localhost without an access token; for other addresses set {SettingKeys.Token}, {SettingFormat.Token.Allowed}");
        }

        RaftApiOptions api = new();
        http.Apply(api);
        reader.Errors.AddRange(api.Validate().Select(static error => $"Http:{error}"));
    }

    private static void CheckPorts(SettingsReader reader, SiloSettings settings)
    {
        int nodes = settings.Groups.Sum(group => group.Nodes);
        if (settings.NodePorts is not ({ } first and > 0))
        {
            return;
        }

        int last = first + nodes - 1;
        if (last > IPEndPoint.MaxPort)
        {
            reader.Report(
                $"{SettingKeys.NodePorts} is {first}, and {nodes} nodes need the ports up to {last}; "
                + $"it must be at most {IPEndPoint.MaxPort + 1 - nodes}, or off",
                SettingKeys.NodePorts);
        }
        else if (settings.Http.Port >= first && settings.Http.Port <= last)
        {
            reader.Report(
                $"{SettingKeys.Port} is {settings.Http.Port}, which is among the ports of the nodes, {first} to {last}; "
                + $"change it or {SettingKeys.NodePorts}",
                SettingKeys.Port,
                SettingKeys.NodePorts);
        }
    }

    private static X509Certificate2? ReadCertificate(SettingsReader reader, CertificateSettings settings)
    {
        if (settings.Path is not { } path)
        {
            if (settings.KeyPath is not null || settings.Password is not null)
            {
                string given = settings.KeyPath is null ? "the password" : CertificateKeyPath;
                reader.Refuse(CertificatePath, $"the file of the certificate that {given} is for");
            }

            return null;
        }

        try
        {
            X509Certificate2 certificate = LoadWithChain(path, settings);
            if (certificate.HasPrivateKey)
            {
                return certificate;
            }

            certificate.Dispose();
            reader.Refuse(CertificatePath, $"a certificate with its private key, which may be in a file of its own, {CertificateKeyPath}");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // The system's message about a wrong password does not contain it.
            reader.Refuse(CertificatePath, $"a PFX file, or a PEM file with {CertificateKeyPath}: {exception.Message}");
        }

        return null;
    }

    private static X509Certificate2 LoadWithChain(string path, CertificateSettings settings)
    {
        // A missing file gets a plain message here, but an error code from OpenSSL.
        byte[] content = File.ReadAllBytes(path);
        if (X509Certificate2.GetCertContentType(path) == X509ContentType.Pkcs12)
        {
            settings.Chain = X509CertificateLoader.LoadPkcs12Collection(content, settings.Password);
            return X509CertificateLoader.LoadPkcs12(content, settings.Password);
        }

        settings.Chain = [];
        settings.Chain.ImportFromPemFile(path);
        return settings.Password is { } password
            ? X509Certificate2.CreateFromEncryptedPemFile(path, password, settings.KeyPath)
            : X509Certificate2.CreateFromPemFile(path, settings.KeyPath);
    }
}
